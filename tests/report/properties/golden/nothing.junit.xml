<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="archlint" tests="1" failures="0" errors="0" time="0">
 <testsuite name="shop.archlint.yaml" tests="1" failures="0" errors="0" skipped="0" time="0">
  <testcase classname="shop" name="no findings" file="shop.archlint.yaml" time="0"/>
 </testsuite>
</testsuites>
