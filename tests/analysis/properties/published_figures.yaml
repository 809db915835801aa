# Published figures of the models of archlint/analysis, for test_oracles.py, one test a row.
# `expected` is what the formula gives, to within `tolerance`; `printed` is what the source prints where that is rounded,
# truncated or wrong, kept so that nobody copies it back in. Times and rates of a row are in one unit.

- id: mm1-rho0.8
  model: queue.mmc
  inputs: {lam: 1.0, mu: 1.25, servers: 1}
  expected: {Lq: 3.2, L: 4.0, Wq: 3.2, W: 4.0}
  tolerance: {abs: 1.0e-09}
  source: queuecomputer R package vignette "M/M/k queues" (theory after Thomopoulos 2012), https://github.com/cran/queuecomputer/blob/6f6f845fc825b054bbc29e0dff1d834ac05e3fba/inst/doc/MMk_queues.html
- id: mm3-heavy
  model: queue.mmc
  inputs: {lam: 1.0, mu: 0.4, servers: 3}
  expected: {Lq: 3.511236, L: 6.011236, Wq: 3.511236, W: 6.011236}
  tolerance: {abs: 5.0e-07}
  source: queuecomputer R package vignette "M/M/k queues" (theory after Thomopoulos 2012), https://github.com/cran/queuecomputer/blob/6f6f845fc825b054bbc29e0dff1d834ac05e3fba/inst/doc/MMk_queues.html
- id: mm2-notes
  model: queue.mmc
  inputs: {lam: 3.0, mu: 2.0, servers: 2}
  expected: {Lq: 1.9286, Wq: 0.64286}
  tolerance: {abs: 5.0e-05}
  printed: {Lq: 1.93, Wq: 0.65}
  source: M/M/s queue example (study notes), https://notes.fazuh.com/3-Reference/m-m-s-queue-example_202605080522
- id: hillier-er-1
  model: queue.mmc
  inputs: {lam: 2.0, mu: 3.0, servers: 1}
  expected: {rho: 0.6666667, Lq: 1.3333333, L: 2.0, Wq: 0.6666667, W: 1.0}
  tolerance: {abs: 1.0e-06}
  source: Hillier & Lieberman, Introduction to Operations Research, County Hospital emergency room, ISBN 9780073376295
    ch. 17
- id: erlc-100calls-14
  model: queue.erlang_c
  inputs: {servers: 14, calls: 100, interval: 30.0, aht: 3.0, target: 0.3333333333333333}
  expected: {P_wait: 0.1741319335950498, service_level: 0.8883500191794669, occupancy: 0.7142857142857143}
  tolerance: {abs: 1.0e-12}
  source: 'pyworkforce docs and tests: ErlangC, https://github.com/rodrigo-arenas/pyworkforce/blob/ca4892502d2d92cc996c9fde96293ff90b560426/docs/guide/erlangc.md'
- id: erlc-360calls-55
  model: queue.erlang_c
  inputs: {servers: 55, calls: 360, interval: 1800.0, aht: 240.0, target: 15.0}
  expected: {P_wait: 0.2387, occupancy: 0.8727, asa: 8.184, service_level: 0.8459}
  tolerance: {abs: 0.0005}
  source: The Erlang-C formula (worked example, 360 calls per half hour, 55 agents), http://www.mitan.co.uk/erlang/elgcmath.htm
- id: erlc-agents-80-20
  model: queue.erlang_c_agents
  inputs: {calls: 100, interval: 30.0, aht: 3.0, target: 0.3333333333333333, service_level: 0.8}
  expected: {servers: 14}
  tolerance: {exact: true}
  source: 'pyworkforce docs and tests: ErlangC, https://github.com/rodrigo-arenas/pyworkforce/blob/ca4892502d2d92cc996c9fde96293ff90b560426/docs/guide/erlangc.md'
- id: erlc-agents-250
  model: queue.erlang_c_agents
  inputs: {calls: 250, interval: 3600.0, aht: 330.0, target: 30.0, service_level: 0.8}
  expected: {servers: 28}
  tolerance: {exact: true}
  source: 'jonesthenet: The Erlang uplift, http://www.jonesthenet.com/budgeting/service-levels-erlang/erlang-uplift/'
- id: erlc-uplift
  model: queue.uplift
  inputs: {calls: 250, interval: 3600.0, aht: 330.0, servers: 28}
  expected: {base: 22.9, uplift: 1.22}
  tolerance: {abs: 0.02}
  source: 'jonesthenet: The Erlang uplift, http://www.jonesthenet.com/budgeting/service-levels-erlang/erlang-uplift/'
- id: erlb-1-1
  model: queue.erlang_b
  inputs: {servers: 1, offered_load: 1.0}
  expected: 0.5
  tolerance: {abs: 1.0e-12}
  source: 'pyworkforce docs: ErlangB / tests, https://github.com/rodrigo-arenas/pyworkforce/blob/ca4892502d2d92cc996c9fde96293ff90b560426/docs/guide/erlangb.md'
- id: erlb-17-10
  model: queue.erlang_b
  inputs: {servers: 17, offered_load: 10.0}
  expected: 0.012949
  tolerance: {abs: 1.0e-06}
  printed: 0.0183
  source: 'pyworkforce docs: ErlangB / tests, https://github.com/rodrigo-arenas/pyworkforce/blob/ca4892502d2d92cc996c9fde96293ff90b560426/docs/guide/erlangb.md'
- id: erlb-servers-10-2pct
  model: queue.erlang_b_servers
  inputs: {offered_load: 10.0, blocking: 0.02}
  expected: 17
  tolerance: {exact: true}
  source: 'pyworkforce docs: ErlangB / tests, https://github.com/rodrigo-arenas/pyworkforce/blob/ca4892502d2d92cc996c9fde96293ff90b560426/docs/guide/erlangb.md'
- id: erlb-servers-8-2pct
  model: queue.erlang_b_servers
  inputs: {offered_load: 8.0, blocking: 0.02}
  expected: 14
  tolerance: {exact: true}
  printed: 13
  source: 'pyworkforce docs: ErlangB / tests, https://github.com/rodrigo-arenas/pyworkforce/blob/ca4892502d2d92cc996c9fde96293ff90b560426/docs/guide/erlangb.md'
- id: erlb-servers-12-1pct
  model: queue.erlang_b_servers
  inputs: {offered_load: 12.0, blocking: 0.01}
  expected: 20
  tolerance: {exact: true}
  source: 'pyworkforce docs: ErlangB / tests, https://github.com/rodrigo-arenas/pyworkforce/blob/ca4892502d2d92cc996c9fde96293ff90b560426/docs/guide/erlangb.md'
- id: erlb-servers-12-2pct
  model: queue.erlang_b_servers
  inputs: {offered_load: 12.0, blocking: 0.02}
  expected: 19
  tolerance: {exact: true}
  source: 'pyworkforce docs: ErlangB / tests, https://github.com/rodrigo-arenas/pyworkforce/blob/ca4892502d2d92cc996c9fde96293ff90b560426/docs/guide/erlangb.md'
- id: erlb-17-10-occ
  model: queue.erlang_b_occupancy
  inputs: {servers: 17, offered_load: 10.0}
  expected: 0.5806
  tolerance: {abs: 5.0e-05}
  printed: 0.937
  source: 'pyworkforce docs: ErlangB / tests, https://github.com/rodrigo-arenas/pyworkforce/blob/ca4892502d2d92cc996c9fde96293ff90b560426/docs/guide/erlangb.md'
- id: erlb-cap-15-1pct
  model: queue.erlang_b_capacity
  inputs: {servers: 15, blocking: 0.01}
  expected: 8.108
  tolerance: {abs: 0.0005}
  source: 'Erlang calculator manual: how much traffic can a trunk group handle, https://erlang.com/calculatormanual/howmuchtrafficcanatrunkgrouphandle.htm'
- id: erlb-cap-9-2pct
  model: queue.erlang_b_capacity
  inputs: {servers: 9, blocking: 0.02}
  expected: 4.345
  tolerance: {abs: 0.0006}
  source: Lucent / G. Wagoner Erlang-B 2 % capacity table, http://garywagoner.tripod.com/traffic/ERLANG.HTML
- id: erlb-cap-19-2pct
  model: queue.erlang_b_capacity
  inputs: {servers: 19, blocking: 0.02}
  expected: 12.333
  tolerance: {abs: 0.0006}
  source: Lucent / G. Wagoner Erlang-B 2 % capacity table, http://garywagoner.tripod.com/traffic/ERLANG.HTML
- id: erlb-cap-29-2pct
  model: queue.erlang_b_capacity
  inputs: {servers: 29, blocking: 0.02}
  expected: 21.039
  tolerance: {abs: 0.0006}
  source: Lucent / G. Wagoner Erlang-B 2 % capacity table, http://garywagoner.tripod.com/traffic/ERLANG.HTML
- id: erlb-cap-59-2pct
  model: queue.erlang_b_capacity
  inputs: {servers: 59, blocking: 0.02}
  expected: 48.7
  tolerance: {abs: 0.0006}
  source: Lucent / G. Wagoner Erlang-B 2 % capacity table, http://garywagoner.tripod.com/traffic/ERLANG.HTML
- id: erlb-cap-89-2pct
  model: queue.erlang_b_capacity
  inputs: {servers: 89, blocking: 0.02}
  expected: 77.342
  tolerance: {abs: 0.0006}
  source: Lucent / G. Wagoner Erlang-B 2 % capacity table, http://garywagoner.tripod.com/traffic/ERLANG.HTML
- id: erlb-cap-33-2pct-misprint
  model: queue.erlang_b_capacity
  inputs: {servers: 33, blocking: 0.02}
  expected: 24.6257
  tolerance: {abs: 0.0006}
  printed: 24.628
  source: Lucent / G. Wagoner Erlang-B 2 % capacity table, http://garywagoner.tripod.com/traffic/ERLANG.HTML
- id: erlb-cap-61-2pct-misprint
  model: queue.erlang_b_capacity
  inputs: {servers: 61, blocking: 0.02}
  expected: 50.5887
  tolerance: {abs: 0.0006}
  printed: 50.389
  source: Lucent / G. Wagoner Erlang-B 2 % capacity table, http://garywagoner.tripod.com/traffic/ERLANG.HTML
- id: erlb-cap-69-2pct-misprint
  model: queue.erlang_b_capacity
  inputs: {servers: 69, blocking: 0.02}
  expected: 58.177
  tolerance: {abs: 0.0006}
  printed: 58.117
  source: Lucent / G. Wagoner Erlang-B 2 % capacity table, http://garywagoner.tripod.com/traffic/ERLANG.HTML
- id: little-lambda-5000
  model: little
  inputs: {rate: 5000.0, time: 0.2}
  expected: 1000
  tolerance: {abs: 1.0e-09}
  source: 'AWS Lambda developer guide: calculating concurrency, https://docs.aws.amazon.com/lambda/latest/dg/lambda-concurrency.html'
- id: little-offline
  model: little
  inputs: {rate: 20.0, time: 30.0}
  expected: 600
  tolerance: {abs: 1.0e-09}
  source: Little's law table in a public runbook
- id: little-queue-bound
  model: little
  inputs: {rate: 2000.0, time: 3.0}
  expected: 6000
  tolerance: {abs: 1.0e-09}
  source: public study notes, Little law question
- id: amdahl-95
  model: amdahl
  inputs: {parallel_fraction: 0.95, n: inf}
  expected: 20
  tolerance: {abs: 1.0e-09}
  source: Amdahl's law (20 h job, 1 h serial), https://en.wikipedia.org/wiki/Amdahl%27s_law
- id: usl-specsdm91-coef
  model: usl.fit
  inputs:
    load: [1, 18, 36, 72, 108, 144, 216]
    throughput: [64.9, 995.9, 1652.4, 1853.2, 1828.9, 1775.0, 1702.2]
  expected: {alpha: 0.02773, beta: 0.0001044, gamma: 90.0}
  tolerance: {rel: 0.0006}
  source: R package usl 3.x tests (.Rout.save), data set specsdm91 (Gunther 2007, SPEC SDM91), https://github.com/smoeding/usl/tree/480c97bfbdab9c2e80e64b431d4274f7f94771ff/tests
- id: usl-specsdm91-limit
  model: usl.fit
  inputs:
    load: [1, 18, 36, 72, 108, 144, 216]
    throughput: [64.9, 995.9, 1652.4, 1853.2, 1828.9, 1775.0, 1702.2]
  expected: {limit: 3245.589}
  tolerance: {rel: 0.0001}
  source: R package usl 3.x tests (.Rout.save), data set specsdm91 (Gunther 2007, SPEC SDM91), https://github.com/smoeding/usl/tree/480c97bfbdab9c2e80e64b431d4274f7f94771ff/tests
- id: usl-specsdm91-fitted
  model: usl.fit
  inputs:
    load: [1, 18, 36, 72, 108, 144, 216]
    throughput: [64.9, 995.9, 1652.4, 1853.2, 1828.9, 1775.0, 1702.2]
  expected: {fitted: [90, 1078, 1541, 1850, 1879, 1822, 1646]}
  tolerance: {abs: 0.7}
  source: R package usl 3.x tests (.Rout.save), data set specsdm91 (Gunther 2007, SPEC SDM91), https://github.com/smoeding/usl/tree/480c97bfbdab9c2e80e64b431d4274f7f94771ff/tests
- id: usl-specsdm91-eff
  model: usl.fit
  inputs:
    load: [1, 18, 36, 72, 108, 144, 216]
    throughput: [64.9, 995.9, 1652.4, 1853.2, 1828.9, 1775.0, 1702.2]
  expected: {efficiency: [0.7211, 0.6148, 0.51, 0.286, 0.1882, 0.137, 0.0876]}
  tolerance: {abs: 0.00015}
  source: R package usl 3.x tests (.Rout.save), data set specsdm91 (Gunther 2007, SPEC SDM91), https://github.com/smoeding/usl/tree/480c97bfbdab9c2e80e64b431d4274f7f94771ff/tests
- id: usl-synthetic-0.02
  model: usl.fit
  inputs: {load: [1, 2, 4, 6, 8, 10], throughput: [1, 1.8868, 3.0769, 3.5294, 3.5398, 3.3557]}
  expected: {alpha: 0.02, beta: 0.02, gamma: 1.0}
  tolerance: {rel: 0.001}
  source: R package usl 3.x tests (.Rout.save), data set specsdm91 (Gunther 2007, SPEC SDM91), https://github.com/smoeding/usl/tree/480c97bfbdab9c2e80e64b431d4274f7f94771ff/tests
- id: usl-cisco-coef
  model: usl.fit
  inputs:
    load: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28,
      29, 30, 31, 32]
    throughput: [955.16, 1878.91, 2688.01, 3548.68, 4315.54, 5130.43, 5931.37, 6531.08, 7219.8, 7867.61, 8278.71,
      8646.7, 9047.84, 9426.55, 9645.37, 9897.24, 10097.6, 10240.5, 10532.39, 10798.52, 11151.43, 11518.63, 11806,
      12089.37, 12075.41, 12177.29, 12211.41, 12158.93, 12155.27, 12118.04, 12140.4, 12074.39]
  expected: {alpha: 0.02671591, beta: 0.0007690945, gamma: 995.6486}
  tolerance: {rel: 1.0e-05}
  source: usl4j ModelTest (figures from B. Schwartz, Practical Scalability Analysis with the USL, Cisco benchmark),
    https://github.com/codahale/usl4j/blob/15ef46d9800a02de8a56228d19976ffdef741f74/src/test/java/com/codahale/usl4j/tests/ModelTest.java
- id: usl-cisco-peak
  model: usl.fit
  inputs:
    load: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28,
      29, 30, 31, 32]
    throughput: [955.16, 1878.91, 2688.01, 3548.68, 4315.54, 5130.43, 5931.37, 6531.08, 7219.8, 7867.61, 8278.71,
      8646.7, 9047.84, 9426.55, 9645.37, 9897.24, 10097.6, 10240.5, 10532.39, 10798.52, 11151.43, 11518.63, 11806,
      12089.37, 12075.41, 12177.29, 12211.41, 12158.93, 12155.27, 12118.04, 12140.4, 12074.39]
  expected: {peak_load_floor: 35, peak_throughput_at_floor: 12341.7454}
  tolerance: {rel: 1.0e-06}
  source: usl4j ModelTest (figures from B. Schwartz, Practical Scalability Analysis with the USL, Cisco benchmark),
    https://github.com/codahale/usl4j/blob/15ef46d9800a02de8a56228d19976ffdef741f74/src/test/java/com/codahale/usl4j/tests/ModelTest.java
- id: usl-rs-readme-coef
  model: usl.fit
  inputs: {load: [1, 18, 36, 72, 108, 144, 216], throughput: [65, 996, 1652, 1853, 1829, 1775, 1702]}
  expected: {alpha: 0.0277288, beta: 0.000104348, gamma: 89.987}
  tolerance: {rel: 0.0001}
  printed: {alpha: 0.028168, beta: 0.000104, gamma: 90.691376}
  source: usl-rs README sample run (specsdm91 rounded), https://github.com/codahale/usl-rs/blob/c0cf3e170b9febed01dcaaaa716e7f639f6734c7/README.md
- id: usl-predict-peak
  model: usl.predict
  inputs: {alpha: 0.001, beta: 1.0e-05}
  expected: {peak_load: 316.0696}
  tolerance: {rel: 0.0001}
  source: R package usl 3.x tests (.Rout.save), data set specsdm91 (Gunther 2007, SPEC SDM91), https://github.com/smoeding/usl/tree/480c97bfbdab9c2e80e64b431d4274f7f94771ff/tests
- id: usl-rs-readme-predict
  model: usl.predict
  inputs: {alpha: 0.028168, beta: 0.000104, gamma: 90.691376, n: 10}
  expected: {throughput: 718.134}
  tolerance: {rel: 1.0e-05}
  source: usl-rs README sample run (specsdm91 rounded), https://github.com/codahale/usl-rs/blob/c0cf3e170b9febed01dcaaaa716e7f639f6734c7/README.md
- id: usl-cisco-latency
  model: usl.latency
  inputs: {n: 20, alpha: 0.02671591, beta: 0.0007690945, gamma: 995.6486}
  expected: 0.0018077
  tolerance: {rel: 0.0001}
  source: usl4j ModelTest (figures from B. Schwartz, Practical Scalability Analysis with the USL, Cisco benchmark),
    https://github.com/codahale/usl4j/blob/15ef46d9800a02de8a56228d19976ffdef741f74/src/test/java/com/codahale/usl4j/tests/ModelTest.java
- id: down-9-year
  model: availability.downtime
  inputs: {availability: 0.9, period_days: 365, unit: d}
  expected: 36.5
  tolerance: {rel: 0.002}
  source: SRE book appendix A availability table, https://sre.google/sre-book/availability-table/
- id: down-999-year
  model: availability.downtime
  inputs: {availability: 0.999, period_days: 365, unit: h}
  expected: 8.76
  tolerance: {rel: 0.002}
  source: SRE book appendix A availability table, https://sre.google/sre-book/availability-table/
- id: down-9995-month
  model: availability.downtime
  inputs: {availability: 0.9995, period_days: 30, unit: min}
  expected: 21.6
  tolerance: {rel: 0.002}
  source: SRE book appendix A availability table, https://sre.google/sre-book/availability-table/
- id: down-9995-day
  model: availability.downtime
  inputs: {availability: 0.9995, period_days: 1, unit: s}
  expected: 43.2
  tolerance: {rel: 0.008}
  source: SRE book appendix A availability table, https://sre.google/sre-book/availability-table/
- id: down-9999-month
  model: availability.downtime
  inputs: {availability: 0.9999, period_days: 30, unit: min}
  expected: 4.32
  tolerance: {rel: 0.002}
  source: SRE book appendix A availability table, https://sre.google/sre-book/availability-table/
- id: down-99999-month
  model: availability.downtime
  inputs: {availability: 0.99999, period_days: 30, unit: s}
  expected: 25.9
  tolerance: {rel: 0.002}
  source: SRE book appendix A availability table, https://sre.google/sre-book/availability-table/
- id: down-99999-day
  model: availability.downtime
  inputs: {availability: 0.99999, period_days: 1, unit: s}
  expected: 0.87
  tolerance: {rel: 0.008}
  source: SRE book appendix A availability table, https://sre.google/sre-book/availability-table/
- id: down-aws-999
  model: availability.downtime
  inputs: {availability: 0.999, period_days: 365, unit: h}
  expected: 8.76
  tolerance: {rel: 1.0e-06}
  printed: 8.75
  source: 'AWS Well-Architected Reliability Pillar: availability table, https://docs.aws.amazon.com/wellarchitected/latest/reliability-pillar/availability.html'
- id: down-aws-9999
  model: availability.downtime
  inputs: {availability: 0.9999, period_days: 365, unit: h}
  expected: 0.876
  tolerance: {rel: 1.0e-06}
  printed: 0.866667
  source: 'AWS Well-Architected Reliability Pillar: availability table, https://docs.aws.amazon.com/wellarchitected/latest/reliability-pillar/availability.html'
- id: down-aws-99999
  model: availability.downtime
  inputs: {availability: 0.99999, period_days: 365, unit: h}
  expected: 0.0876
  tolerance: {rel: 1.0e-06}
  printed: 0.083333
  source: 'AWS Well-Architected Reliability Pillar: availability table, https://docs.aws.amazon.com/wellarchitected/latest/reliability-pillar/availability.html'
- id: down-aws-9999-gregorian
  model: availability.downtime
  inputs: {availability: 0.9999, period_days: 365.2425, unit: s}
  expected: 3155.695
  tolerance: {abs: 0.01}
  printed: 3157
  source: AWS Reliability Pillar notes, https://www.gabrielpascua.com/notes/2019/08/17/aws-reliability-pillar/
- id: series-aws-3x9999
  model: availability.structure
  inputs: {structure: {series: [0.9999, 0.9999, 0.9999]}}
  expected: 0.99970003
  tolerance: {abs: 1.0e-08}
  printed: 0.9997
  source: 'AWS Reliability Pillar notes: hard dependencies, https://www.gabrielpascua.com/notes/2019/08/17/aws-reliability-pillar/'
- id: series-3x99999
  model: availability.structure
  inputs: {structure: {series: [0.99999, 0.99999, 0.99999]}}
  expected: 0.99997
  tolerance: {abs: 5.0e-09}
  source: Cloud-native architectures (book excerpt), https://m.ibooks.qq.com/read/1036698672/95
- id: series-slo-ceiling
  model: availability.structure
  inputs: {structure: {series: [0.9995, 0.999]}}
  expected: 0.9985005
  tolerance: {abs: 1.0e-09}
  source: SLO ceiling validator docstring
- id: series-checkout
  model: availability.structure
  inputs: {structure: {series: [0.999, 0.999, 0.9995]}}
  expected: 0.997502
  tolerance: {abs: 5.0e-07}
  source: public course notes on availability
- id: azure-web-sql
  model: availability.structure
  inputs: {structure: {series: [0.9995, 0.9999]}}
  expected: 0.99940005
  tolerance: {abs: 1.0e-09}
  printed: 0.9994
  source: 'Microsoft Learn: composite SLAs, https://learn.microsoft.com/en-us/answers/questions/122986/composite-slas'
- id: azure-web-fallback
  model: availability.structure
  inputs: {structure: {series: [0.9995, {parallel: [0.9999, 0.999]}]}}
  expected: 0.9994999
  tolerance: {abs: 1.0e-08}
  source: 'Microsoft Learn: composite SLAs, https://learn.microsoft.com/en-us/answers/questions/122986/composite-slas'
- id: two-regions-naive
  model: availability.structure
  inputs: {structure: {parallel: [0.9995, 0.9995]}}
  expected: 0.99999975
  tolerance: {abs: 1.0e-12}
  source: public notes on multi-region availability
- id: kofn-2of3-99
  model: availability.structure
  inputs: {structure: {k_of_n: {k: 2, n: 3, a: 0.99}}}
  expected: 0.999702
  tolerance: {abs: 1.0e-09}
  source: k-of-n availability (textbook), https://en.wikipedia.org/wiki/Triple_modular_redundancy
- id: hystrix-30
  model: availability.requests
  inputs: {a: 0.9999, n: 30, requests: 1000000000.0}
  expected: {availability: 0.9970044, failures: 2995653.0, downtime_h_month: 2.1569}
  tolerance: {rel: 0.0001}
  printed: {availability: 0.997, failures: 3000000.0, downtime_h_month: 2.16}
  source: Netflix Hystrix wiki, https://github.com/Netflix/Hystrix/wiki
- id: extra9-budget
  model: availability.extra_nine
  inputs: {slo: 0.9999, deps: 5, dep_slo: 0.99999}
  expected: {budget_min: 52.56, deps_min: 26.28, own_min: 26.28}
  tolerance: {abs: 1.0e-06}
  printed: {budget_min: 53, deps_min: 26, own_min: 27}
  source: Treynor et al., The Calculus of Service Availability (ACM Queue 2017), https://sre.google/static/pdf/calculus_of.pdf
- id: budget-3m
  model: slo.error_budget
  inputs: {slo: 0.999, events: 3000000, errors: 1500}
  expected: {allowed: 3000, spent_fraction: 0.5}
  tolerance: {abs: 1.0e-06}
  source: SRE Workbook ch. 2, 5 and appendix B, https://sre.google/workbook/alerting-on-slos/
- id: budget-2.5m-day
  model: slo.error_budget
  inputs: {slo: 0.9999, events: 2500000}
  expected: 250
  tolerance: {abs: 1.0e-06}
  source: SRE book ch. 3 Embracing Risk, https://sre.google/sre-book/embracing-risk/
- id: burn-1000
  model: slo.burn
  inputs: {window_days: 30, slo: 0.999, error_rate: 1.0}
  expected: {burn_rate: 1000, minutes_to_exhaust: 43.2}
  tolerance: {abs: 1.0e-06}
  source: SRE Workbook ch. 2, 5 and appendix B, https://sre.google/workbook/alerting-on-slos/
- id: burn-90pct-max
  model: slo.burn
  inputs: {window_days: 30, slo: 0.9, error_rate: 1.0, hours: 1}
  expected: {burn_rate: 10, spend: 0.0138889}
  tolerance: {abs: 1.0e-06}
  source: SRE Workbook ch. 2, 5 and appendix B, https://sre.google/workbook/alerting-on-slos/
- id: burn-five-nines
  model: slo.burn
  inputs: {window_days: 30, slo: 0.99999, error_rate: 1.0}
  expected: {seconds_to_exhaust: 25.92}
  tolerance: {abs: 0.1}
  source: SRE Workbook ch. 2, 5 and appendix B, https://sre.google/workbook/alerting-on-slos/
- id: tail-100-1pct
  model: tail.fanout
  inputs: {p_slow: 0.01, fanout: 100}
  expected: 0.634
  tolerance: {abs: 5.0e-05}
  printed: 0.63
  source: Dean & Barroso, The Tail at Scale (CACM 2013), https://cacm.acm.org/research/the-tail-at-scale/
- id: retry-sre-3layers
  model: retry.amplification
  inputs: {attempts_per_layer: 4, layers: 3}
  expected: 64
  tolerance: {exact: true}
  source: SRE book ch. 22 Addressing Cascading Failures, https://sre.google/sre-book/addressing-cascading-failures/
- id: ft-abc
  model: fault_tree
  inputs: {top: {or: [A, B, C]}, p: {A: 0.1, B: 0.2, C: 0.3}}
  expected: 0.496
  tolerance: {abs: 1.0e-09}
  source: SCRAM benchmark tests, https://github.com/rakhimov/scram/blob/b85b78940de38996eeffec54d946824bd4280a1c/tests/bench_core_tests.cc
- id: ft-two-train
  model: fault_tree
  inputs:
    top:
      and: [{or: [ValveOne, PumpOne]}, {or: [ValveTwo, PumpTwo]}]
    p:
      ValveOne: 0.5
      ValveTwo: 0.5
      PumpOne: 0.7
      PumpTwo: 0.7
  expected: 0.7225
  tolerance: {abs: 1.0e-09}
  source: SCRAM benchmark tests, https://github.com/rakhimov/scram/blob/b85b78940de38996eeffec54d946824bd4280a1c/tests/bench_two_train_tests.cc
- id: ft-ne574
  model: fault_tree
  inputs:
    top:
      and: [{or: [{or: [F, G]}, B, C]}, {or: [C, D, {and: [H, I]}]}]
    p:
      B: 0.1
      C: 0.3
      D: 0.5
      F: 0.7
      G: 0.2
      H: 0.4
      I: 0.8
  expected: 0.662208
  tolerance: {abs: 1.0e-06}
  source: SCRAM benchmark tests, https://github.com/rakhimov/scram/blob/b85b78940de38996eeffec54d946824bd4280a1c/tests/bench_ne574_tests.cc
- id: ft-theatre-openfta
  model: fault_tree
  inputs:
    top:
      and: [Mains_Fail, {or: [Gen_Fail, Relay_Fail]}]
    p:
      Mains_Fail: 0.03
      Gen_Fail: 0.0198013267
      Relay_Fail: 0.05
  expected: 0.002064338
  tolerance: {abs: 1.0e-08}
  printed: {p_exact: 0.00207, p_rare_event: 0.0021}
  source: OpenFTA report kept in SCRAM input/Theatre, https://github.com/rakhimov/scram/blob/b85b78940de38996eeffec54d946824bd4280a1c/input/Theatre/OpenFTA_Report.txt
- id: ft-three-motor
  model: fault_tree
  inputs:
    cut_sets: [[K5], [S1, T2], [K1, T2], [T1inc, T2], [T2, T2inc, T3inc, T4inc], [KT3inc, T2, T2inc, T3inc], [KT2inc,
        T2, T2inc, T4inc], [KT2inc, KT3inc, T2, T2inc], [KT1inc, T2, T3inc, T4inc], [KT1inc, KT3inc, T2, T3inc],
      [KT1inc, KT2inc, T2, T4inc], [KT1inc, KT2inc, KT3inc, T2]]
    p: 0.02
  expected: 0.0211538
  tolerance: {abs: 1.0e-07}
  source: SCRAM benchmark tests, https://github.com/rakhimov/scram/blob/b85b78940de38996eeffec54d946824bd4280a1c/tests/bench_three_motor_tests.cc
- id: ft-small-tree
  model: fault_tree
  inputs:
    top:
      or: [{and: [e1, e2]}, {and: [e3, e4]}]
    p:
      e1: 0.160712
      e2: 0.08387
      e3: 0.160712
      e4: 0.08387
  expected: 0.02678
  tolerance: {abs: 1.0e-05}
  source: SCRAM benchmark tests, https://github.com/rakhimov/scram/blob/b85b78940de38996eeffec54d946824bd4280a1c/tests/bench_small_tree_tests.cc
- id: ccf-beta
  model: fault_tree.ccf3
  inputs: {factor_model: beta, Q: 0.1, factors: [0.2]}
  expected: 0.04308
  tolerance: {abs: 1.0e-05}
  source: SCRAM benchmark tests, https://github.com/rakhimov/scram/blob/b85b78940de38996eeffec54d946824bd4280a1c/tests/bench_core_tests.cc
- id: ccf-phi
  model: fault_tree.ccf3
  inputs: {factor_model: phi, Q: 0.1, factors: [0.7, 0.2, 0.1]}
  expected: 0.04104
  tolerance: {abs: 1.0e-05}
  source: SCRAM benchmark tests, https://github.com/rakhimov/scram/blob/b85b78940de38996eeffec54d946824bd4280a1c/tests/bench_core_tests.cc
- id: net-grid-0.5
  model: network.reliability
  inputs:
    edges: [[1, 2], [1, 4], [2, 3], [2, 5], [3, 6], [4, 5], [5, 6]]
    p: 0.5
    terminals: [1, 2, 3, 4, 5, 6]
  expected: 0.1796875
  tolerance: {abs: 1.0e-12}
  source: 'Graphillion tests: all-terminal reliability of a 2x3 grid, https://github.com/takemaru/graphillion/blob/e21b0928fcacd955154032928044ea3ce2efee3c/graphillion/test/graphset.py'
- id: net-grid-2edges
  model: network.reliability
  inputs:
    edges: [[1, 2], [1, 4], [2, 3], [2, 5], [3, 6], [4, 5], [5, 6]]
    p: [0.5, 0.5, 1, 1, 1, 1, 1]
    terminals: [1, 2, 3, 4, 5, 6]
  expected: 0.75
  tolerance: {abs: 1.0e-12}
  source: 'Graphillion tests: all-terminal reliability of a 2x3 grid, https://github.com/takemaru/graphillion/blob/e21b0928fcacd955154032928044ea3ce2efee3c/graphillion/test/graphset.py'
- id: net-bridge-0.5
  model: network.reliability
  inputs: {edges: [[s, a], [s, b], [a, b], [a, t], [b, t]], p: 0.5, terminals: [s, t]}
  expected: 0.5
  tolerance: {abs: 1.0e-12}
  source: Bridge network (self-dual graph), https://en.wikipedia.org/wiki/Reliability_block_diagram
- id: quorum-etcd
  model: quorum.majority
  inputs: {sizes: [1, 2, 3, 4, 5, 6, 7, 8, 9]}
  expected: [[1, 1, 0], [2, 2, 0], [3, 2, 1], [4, 3, 1], [5, 3, 2], [6, 4, 2], [7, 4, 3], [8, 5, 3], [9, 5, 4]]
  tolerance: {exact: true}
  source: 'etcd FAQ: failure tolerance table, https://github.com/etcd-io/website/blob/824597935df6e95992ef61c07e3222f4f796ca6c/content/en/docs/v3.6/faq.md'
- id: quorum-cassandra-2dc
  model: quorum.majority
  inputs: {rf: [3, 3]}
  expected: 4
  tolerance: {exact: true}
  source: Cassandra QUORUM over two data centres, https://cassandra.apache.org/doc/latest/cassandra/architecture/dynamo.html
- id: quorum-overlap-322
  model: quorum.overlap
  inputs: {n: 3, r: 2, w: 2}
  expected: true
  tolerance: {exact: true}
  source: R + W > N (Dynamo), https://cassandra.apache.org/doc/latest/cassandra/architecture/dynamo.html
- id: bft-4
  model: quorum.bft
  inputs: {n: 4}
  expected: 1
  tolerance: {exact: true}
  source: 'IBFT2 / PBFT: F = (N-1)/3, https://pmg.csail.mit.edu/papers/osdi99.pdf'
- id: bft-size-f2
  model: quorum.bft
  inputs: {f: 2}
  expected: 7
  tolerance: {exact: true}
  source: 'PBFT: N = 3f+1, https://pmg.csail.mit.edu/papers/osdi99.pdf'
- id: zipf-10000-norm
  model: cache.zipf
  inputs: {n: 10000, s: 1.0}
  expected: {norm: 0.10217}
  tolerance: {abs: 5.0e-07}
  source: 'Math Q&A: bookstore cache, Zipf over 10,000 titles, https://math.techqa.club/how-many-titles-should-be-in-the-cache-so-that-with-99-probability-an-arriving-book-will-be-in-the-cache-2711585'
- id: zipf-1000-top100
  model: cache.zipf
  inputs: {n: 1000, s: 1.0, cached: 100}
  expected: {hit_ratio: 0.692993}
  tolerance: {abs: 1.0e-06}
  source: Zipf(1) top decile share (LFU bound), https://pages.cs.wisc.edu/~cao/papers/zipf-implication/
- id: backoff-k8s
  model: backoff
  inputs: {initial: 10, multiplier: 2, cap: 300, count: 7}
  expected: [10, 20, 40, 80, 160, 300, 300]
  tolerance: {exact: true}
  source: 'Kubernetes pod lifecycle: restart back-off, https://kubernetes.io/docs/concepts/workloads/pods/pod-lifecycle/'
