<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="archlint" tests="7" failures="4" errors="2" time="0">
 <testsuite name="clean.archlint.yaml" tests="1" failures="0" errors="0" skipped="0" time="0">
  <testcase classname="clean" name="no findings" file="clean.archlint.yaml" time="0"/>
 </testsuite>
 <testsuite name="größe 1/a,b:c.archlint.yaml" tests="1" failures="1" errors="0" skipped="0" time="0">
  <testcase classname="größe 1/a,b:c" name="ACM002[too-slow] services.checkout.replicas" file="größe 1/a,b:c.archlint.yaml" line="1" time="0"><failure type="info" message="a | b &lt;b&gt;`c|d`&lt;/b&gt; &amp; &quot;e&quot; @team *f* 100% a,b:c \x1b\ufffe [g](1)">größe 1/a,b:c.archlint.yaml:1:1: a | b &lt;b&gt;`c|d`&lt;/b&gt; &amp; &quot;e&quot; @team *f* 100% a,b:c \x1b\ufffe [g](1)</failure></testcase>
 </testsuite>
 <testsuite name="deploy/shop.archlint.yaml" tests="3" failures="3" errors="0" skipped="0" time="0">
  <testcase classname="deploy/shop" name="ABC001[too-few-slots] services.checkout.replicas" file="deploy/shop.archlint.yaml" line="5" time="0"><failure type="error" message="checkout needs 1,000 slots at peak, its 12 replicas hold 768">deploy/shop.archlint.yaml:5:5: checkout needs 1,000 slots at peak, its 12 replicas hold 768
demand: 1,000 slots
supply: 768 slots
formula: demand = peak × service time = 10k/s × 100ms
clears when: services.checkout.replicas = 16
clears when: services.checkout.capacity.service_time = 76ms
related: the peak is stated here (shop.archlint.yaml:6:5)
help: Raise `replicas` to 16.
see: https://example.org/ABC001</failure></testcase>
  <testcase classname="deploy/shop" name="ABC001[too-few-slots] services.checkout.replicas (2)" file="deploy/shop.archlint.yaml" line="6" time="0"><failure type="error" message="the twin of the finding before">deploy/shop.archlint.yaml:6:5: the twin of the finding before</failure></testcase>
  <testcase classname="deploy/shop" name="ACM002[too-slow]" file="deploy/shop.archlint.yaml" line="7" time="0"><failure type="warning" message="ledger answers in 90ms, 50ms are promised">deploy/shop.archlint.yaml:7:5: ledger answers in 90ms, 50ms are promised</failure></testcase>
 </testsuite>
 <testsuite name="archlint" tests="2" failures="0" errors="2" skipped="0" time="0">
  <testcase classname="archlint" name="check ABC001" time="0"><error type="fault" message="fault: check ABC001 failed: failed on service `a`: ZeroDivisionError: division by zero">fault: check ABC001 failed: failed on service `a`: ZeroDivisionError: division by zero</error></testcase>
  <testcase classname="archlint" name="plug-in own" time="0"><error type="fault" message="fault: plugin own from archlint-own 1.2 failed: ImportError: no module">fault: plugin own from archlint-own 1.2 failed: ImportError: no module</error></testcase>
 </testsuite>
</testsuites>
