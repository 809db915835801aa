<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="archlint" tests="6" failures="6" errors="0" time="0">
 <testsuite name="fixtures/checks/LAW020/risky.yaml" tests="1" failures="1" errors="0" skipped="0" time="0">
  <testcase classname="fixtures/checks/LAW020/risky" name="LAW020[concurrency-below-littles-law] services.checkout.capacity.concurrency" file="fixtures/checks/LAW020/risky.yaml" line="10" time="0"><failure type="error" message="'checkout' has 1,000 requests in flight at peak (10k/s x 100ms), against a total concurrency limit of 768 on 12 replicas">fixtures/checks/LAW020/risky.yaml:10:7: 'checkout' has 1,000 requests in flight at peak (10k/s x 100ms), against a total concurrency limit of 768 on 12 replicas
peak load: 10k/s
time in service: 100ms
requests in flight: 1,000
replicas: 12
slots: 768
formula: in flight = peak load x service time; limit = replicas x concurrency
clears when: services.checkout.capacity.concurrency = 112
clears when: services.checkout.replicas = 21
clears when: services.checkout.capacity.service_time = 57.6ms
clears when: services.checkout.load.peak = 5.76k/s
help: Run 21 replicas of 'checkout'. Or raise `capacity.concurrency` to 112.</failure></testcase>
 </testsuite>
 <testsuite name="fixtures/checks/MAN002/risky.yaml" tests="5" failures="5" errors="0" skipped="0" time="0">
  <testcase classname="fixtures/checks/MAN002/risky" name="MAN003[duplicate-key] system.name" file="fixtures/checks/MAN002/risky.yaml" line="2" time="0"><failure type="error" message="Duplicate system name 'shop'; first defined in fixtures/checks/LAW020/risky.yaml">fixtures/checks/MAN002/risky.yaml:2:16: Duplicate system name 'shop'; first defined in fixtures/checks/LAW020/risky.yaml
related: 'shop' is first defined here (fixtures/checks/LAW020/risky.yaml:3:9)</failure></testcase>
  <testcase classname="fixtures/checks/MAN002/risky" name="MAN002[schema-violation] services.checkout.replcas" file="fixtures/checks/MAN002/risky.yaml" line="5" time="0"><failure type="error" message="Unknown field `replcas` in a service; did you mean `replicas`?">fixtures/checks/MAN002/risky.yaml:5:5: Unknown field `replcas` in a service; did you mean `replicas`?
help: Write `replicas: 3`.</failure></testcase>
  <testcase classname="fixtures/checks/MAN002/risky" name="MAN002[schema-violation] services.checkout.tier" file="fixtures/checks/MAN002/risky.yaml" line="6" time="0"><failure type="error" message="`tier` must be `critical`, `important` or `best-effort`, got `crit`">fixtures/checks/MAN002/risky.yaml:6:11: `tier` must be `critical`, `important` or `best-effort`, got `crit`
help: Write `tier: critical`.</failure></testcase>
  <testcase classname="fixtures/checks/MAN002/risky" name="MAN002[schema-violation] services.checkout.calls[ledger].required" file="fixtures/checks/MAN002/risky.yaml" line="8" time="0"><failure type="error" message="`required` must be true or false, got string &quot;no&quot;">fixtures/checks/MAN002/risky.yaml:8:32: `required` must be true or false, got string &quot;no&quot;
help: Write `required: false`.</failure></testcase>
  <testcase classname="fixtures/checks/MAN002/risky" name="MAN002[schema-violation] datastores.ledger.nodes" file="fixtures/checks/MAN002/risky.yaml" line="11" time="0"><failure type="error" message="`nodes` has no value; add a value or remove it">fixtures/checks/MAN002/risky.yaml:11:5: `nodes` has no value; add a value or remove it</failure></testcase>
 </testsuite>
</testsuites>
