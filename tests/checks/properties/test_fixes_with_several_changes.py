"""Fixes that need more than one change name each of them. Written into the manifest, they leave no risk behind."""

from __future__ import annotations

from msgspec.structs import replace

from archlint.editing.advice import quick_fixes
from archlint.editing.edits import edited
from archlint.manifest.text.reader import read
from archlint.plugin import WARNING
from archlint.testing import lint, whole

NAME = "shop.archlint.yaml"


def follow(code: str, text: str, alternative: int = 1, *, others: tuple[str, ...] = ()) -> str:
    """Apply an alternative of the check's first finding as an editor does, and return it without its cautions.

    Afterwards the manifest is valid, and neither that check nor the `others` report a risk.
    """
    text = whole(text)
    finding = next(finding for finding in lint(text, select=(code,), name=NAME).findings if finding.code == code)
    assert finding.alternatives[alternative - 1].text in finding.remedy
    chosen = replace(finding, alternatives=(finding.alternatives[alternative - 1],))
    (fix,) = quick_fixes(chosen, read(text.encode(), NAME))
    findings = lint(edited(text, fix.edits), select=(code, *others), name=NAME).findings
    assert [finding.message for finding in findings if finding.severity >= WARNING] == []
    assert fix.title == chosen.alternatives[0].sentence
    return replace(chosen.alternatives[0], precautions=()).sentence


def test_a_field_takes_the_place_of_the_only_setting() -> None:
    text = """
services: {web: {publishes: [{to: bus/clicks, rate: 5000/s, size: 200B}]}}
brokers: {bus: {technology: kinesis, topics: {clicks: {settings: {shard_count: 2}}}}}
"""
    sentence = follow("LIM170", text, others=("MAN019",))
    assert sentence == "Raise `partitions` to 7. In the manifest, that replaces `shard_count` under `settings`."


def test_a_field_replaces_only_its_own_setting() -> None:
    text = """
services: {web: {publishes: [{to: bus/clicks, size: 2kB}]}}
brokers:
  bus:
    technology: msk
    settings: {number_of_broker_nodes: 3, volume_size: 100}
    topics: {clicks: {retention: 3d, replication_factor: 3, load: {peak: 900/s, mean: 500/s}}}
"""
    assert follow("LIM107", text, others=("MAN019",)).endswith("that replaces `volume_size` under `settings`.")


def test_a_spare_instance_is_counted_by_the_scarcest_resource() -> None:
    text = """
services:
  uploads:
    tier: critical
    replicas: 4
    load: {peak: 100/s}
    capacity: {concurrency: 100, service_time: 4s}
    memory: {working_set: 300MB, per_request: 50MB, limit: 4GB}
"""
    assert follow("LAW028", text).startswith("Run 8 replicas of 'uploads',")


def test_a_spare_instance_gets_its_consumer() -> None:
    text = """
services:
  web: {publishes: [{to: bus/mail, rate: 230/s}]}
  mailer: {tier: critical, replicas: 3, consumes: [{from: bus/mail, instances: 3, per_instance: 80/s}]}
brokers: {bus: {topics: {mail: {}}}}
"""
    assert follow("LAW028", text).startswith("Run 5 replicas of 'mailer', each with a consumer (`instances: 5`),")


def test_an_objective_gets_as_many_fallbacks_as_it_takes() -> None:
    text = """
services: {web: {replicas: 3, calls: [fraud, tax, {to: rates, access: read}, cards]}}
externals:
  fraud: {measured: 99.92%}
  tax: {measured: 99.93%}
  rates: {measured: 99.94%}
  cards: {measured: 99.95%}
flows: {buy: {entry: web, slo: 99.9%}}
"""
    assert follow("LAW100", text).endswith(
        "That alone isn't enough, so also set `fallback: degrade` on each call to 'tax', "
        "and `fallback: {use: cached}` on each call to 'rates'."
    )


def test_promises_in_series_get_as_many_fallbacks_as_it_takes() -> None:
    text = """
services:
  web: {replicas: 3, calls: [cart, prices, stock, tax]}
  cart: {replicas: 3, slo: 99.96%}
  prices: {replicas: 3, slo: 99.96%}
  stock: {replicas: 3, slo: 99.96%}
  tax: {replicas: 3, slo: 99.96%}
flows: {buy: {entry: web, slo: 99.9%}}
"""
    assert follow("LAW100", text).endswith("also set `fallback: degrade` on each call to 'prices'.")


def test_a_failover_is_automated_with_the_rollback() -> None:
    text = """
services: {web: {slo: 99.99%, replicas: 3, calls: [db]}}
datastores: {db: {nodes: 2, failover: {automatic: false}}}
operations: {response: {acknowledge: 15m, mitigate: 30m}}
"""
    assert follow("LAW105", text).endswith("automatically (`changes.code.rollback: automatic`).")
    assert "changes.code.rollback" not in follow("LAW105", text + "changes: {code: {rollback: automatic}}")


def test_each_cycle_of_a_group_is_broken() -> None:
    text = """
services:
  checkout: {tier: critical, calls: [{to: prices}]}
  prices: {calls: [{to: rebates}]}
  rebates: {calls: [{to: checkout}, {to: prices}]}
"""
    assert follow("LAW126", text).endswith("also set `async: true` on the call from 'rebates' to 'prices'.")


def test_a_faster_catch_up_comes_with_a_repair_within_the_lag() -> None:
    text = """
services:
  web: {publishes: [{to: bus/jobs, rate: 590/s, mean: 560/s}]}
  worker:
    replicas: 12
    own: {failures: 4/year, repair: 2h}
    consumes: [{from: bus/jobs, processing: {mean: 10ms}, max_lag: 15m}]
brokers: {bus: {technology: kafka, topics: {jobs: {partitions: 6}}}}
"""
    for alternative in (1, 2):
        assert follow("LAW134", text, alternative).endswith("restart 'worker' automatically within 15m (`own.repair`).")
    (finding,) = lint(whole(text + "flows: {buy: {entry: web, slo: {completion: 5m}}}"), select=("LAW134",)).findings
    restart = finding.alternatives[0]
    assert restart.text.endswith("within 15m (`own.repair`).")
    assert not restart.edits  # that repair alone is still too late for the flow


def test_a_later_completion_comes_with_enough_consumers() -> None:
    text = """
services:
  web: {publishes: [{to: bus/mail, rate: 230/s}]}
  mailer: {replicas: 3, consumes: [{from: bus/mail, instances: 3, per_instance: 80/s}]}
brokers: {bus: {topics: {mail: {partitions: 6}}}}
flows: {sign-up: {entry: web, slo: {completion: 10m}}}
operations: {monitoring: {detection: 5m}, response: {acknowledge: 5m, mitigate: 20m}}
"""
    assert follow("LAW134", text, 2).endswith("To catch up sooner, also run 4 consumers (`instances`).")


def test_a_default_answer_removes_the_fallback_that_nothing_else_uses() -> None:
    text = """
services:
  web: {load: {peak: 100/s}, calls: [{to: search, fallback: {use: alternate, to: catalog}}]}
  search: {replicas: 2}
datastores: {catalog: {capacity: {reads: 80/s, writes: 20/s}}}
"""
    sentence = follow("LAW137", text, 2, others=("MAN010",))
    assert sentence.endswith("Then remove 'catalog', which nothing else in the manifest uses.")
    for other_use in (
        "jobs: {import: {every: 1d, calls: [catalog]}}",
        "jobs: {import: {every: 1d, calls: [{to: web, required: false, fallback: {use: alternate, to: catalog}}]}}",
        "locks: {import: {store: catalog}}",
    ):
        assert "remove" not in follow("LAW137", text + other_use, 2, others=("MAN010",))


def test_a_queue_that_takes_over_gets_the_rate_on_its_broker() -> None:
    text = """
services: {web: {load: {peak: 900/s}, calls: [{to: orders, access: write, fallback: {use: queue, to: bus/later}}]}}
datastores: {orders: {nodes: 1}}
brokers: {bus: {capacity: {rate: 300/s}, topics: {later: {partitions: 3}}}}
"""
    assert follow("LAW137", text).endswith("to handle 1.2k/s (`capacity.rate: 1.2k/s` on 'bus').")


def test_a_pooler_that_is_a_service_gets_no_pooler() -> None:
    text = """
services:
  api: {replicas: 4, load: {peak: 3000/s}, calls: [{to: bouncer, pool: {size: 20}}]}
  bouncer: {technology: pgbouncer, replicas: 2, calls: [{to: db, pool: {size: 50}}]}
datastores: {db: {technology: postgresql, latency: {mean: 25ms}}}
"""
    assert follow("LIM002", text, others=("LAW021",)).startswith("Raise `max_connections` on 'db'")


def test_the_size_of_a_pooler_is_edited_in_its_setting() -> None:
    text = """
services: {api: {replicas: 9, load: {peak: 3000/s}, calls: [{to: db, through: [bouncer]}]}}
networks: {bouncer: {technology: pgbouncer, nodes: 1, settings: {default_pool_size: SIZE}}}
datastores: {db: {technology: postgresql, latency: {mean: 15ms}}}
"""
    assert "on 'bouncer' to 60," in follow("LAW021", text.replace("SIZE", "20"), 2)
    assert follow("LIM002", text.replace("SIZE", "200")).startswith("Limit each 'bouncer' node to")


def test_more_nodes_of_a_pooler_open_no_more_connections() -> None:
    text = """
services: {api: {replicas: 20, load: {peak: 2000/s}, calls: [{to: db, through: [bouncer], pool: {size: 20}}]}}
networks: {bouncer: {technology: pgbouncer, nodes: 2, connections: {max: 20}}}
datastores: {db: {technology: postgresql}}
"""
    sentence = follow("LIM002", text, 2, others=("LAW022",))
    assert sentence == "Raise `nodes` to 5, and split the database connections between them (8 each)."


def test_a_rebuild_in_another_region_takes_as_long_as_its_restore() -> None:
    text = """
topology: {regions: {eu: {zones: [a, b, c]}}}
services: {web: {replicas: 3, zones: [a, b, c], calls: [db]}}
datastores: {db: {nodes: 3, zones: [a, b, c], backup: {every: 1h, location: other-region, restore_time: 6h}}}
flows: {buy: {entry: web, slo: 99.9%}}
"""
    assert follow("LAW122", text, others=("OPS060",)).endswith("for example `rto: {region: 6h}`.")


def test_shards_are_counted_for_the_stated_growth() -> None:
    text = "datastores: {db: {technology: elasticsearch, nodes: 3, shards: 6, size: 400GB, growth: 100GB/month}}"
    assert follow("LIM140", text, others=("LIM005",)).endswith("`shards` to 48, enough for a year of growth.")


def test_a_service_behind_a_cache_gets_the_replicas_for_all_reads() -> None:
    text = """
caches: {prices: {backed_by: pricing, nodes: 2, replication: none, hit_ratio: 90%, load: {reads: 1000/s}}}
services: {pricing: {replicas: 4, load: {peak: 100/s}, capacity: {per_replica: 100/s}}}
"""
    assert (
        follow("PRM112", text)
        == "Raise the capacity of 'pricing' to 1.5k/s (15 replicas), enough to handle an empty cache."
    )


def test_the_nodes_of_a_store_share_no_volume() -> None:
    text = whole("datastores: {orders: {nodes: 2, scheduling: {claims: [data]}}}")
    (finding,) = lint(text, select=("OPS097",)).findings
    assert [alternative.sentence for alternative in finding.alternatives] == [
        "Run a single instance, and set `deploy.strategy` to `recreate`, with no rolling update settings.",
        "Use a separate volume for each replica, and configure replication.",
    ]


def test_a_further_copy_comes_with_the_nodes_for_it() -> None:
    text = "datastores: {db: {technology: cockroachdb, nodes: 6, size: SIZE, replication: {mode: quorum, factor: 2}}}"
    assert follow("LIM004", text.replace("SIZE", "27TiB")).endswith(
        "Also raise `nodes` to 9, so the data per node doesn't grow."
    )
    assert follow("LIM004", text.replace("SIZE", "1TiB")) == "Raise `replication.factor` to 3."


def test_a_read_model_of_a_queue_gets_a_backup_first() -> None:
    text = whole("""
datastores: {view: {backup: none}}
brokers: {bus: {technology: sqs, topics: {jobs: {}}}}
projections: {orders: {from: bus/jobs, to: view, rebuildable: false}}
""")
    (finding,) = lint(text, select=("PAT042",)).findings
    assert finding.remedy.startswith(
        "Back up the data that can't be rebuilt (`backup`). Or replace 'bus/jobs' with a log"
    )
    assert finding.advised == ()


def test_a_smaller_pooler_leaves_no_session_waiting() -> None:
    text = """
services: {api: {replicas: 15, calls: [{to: db, through: [bouncer], pool: {size: 10}}]}}
networks: {bouncer: {technology: pgbouncer, nodes: 3, settings: {max_client_conn: 5000, default_pool_size: 70}}}
datastores: {db: {technology: postgresql}}
"""
    assert follow("LIM002", text, others=("LAW029",)).endswith("enable transaction pooling (`pool_mode: transaction`).")
