"""Pages for 3 AM: who is hit, what to look at, what is safe to do."""

import json
from pathlib import Path

import pytest
import yaml
from markdown_it import MarkdownIt

from archlint.cli.main import main

pytestmark = pytest.mark.tier("ci")

SHOP = """\
archlint: 1
system: {name: shop, slo: {window: 30d}}
services:
  web:
    replicas: {min: 4, max: 20}
    scheduling: {spread: zone}
    calls:
      - {to: db, timeout: 300ms, pool: {size: 10}}
      - {to: prices, fallback: {use: default}}
datastores:
  db: {technology: postgresql@16, nodes: 1, connections: {max: 150}, capacity: {reads: 900/s}}
caches:
  prices: {technology: redis@7, backed_by: db, load: {reads: 5k/s}, memory: {size: 10GB}}
externals:
  psp: {provider: example-psp}
flows:
  buy: {entry: web, peak: 100/s, slo: {availability: 99.9%}}
"""


@pytest.fixture
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "archlint.yaml").write_text(SHOP)
    return tmp_path


@pytest.fixture
def pages(folder, capsys):
    assert main(["runbook", "--format", "json"]) == 0
    return {page["name"]: page for page in json.loads(capsys.readouterr().out)["pages"]}


def texts(page, part):
    return [line["text"] for line in page[part]]


def code_blocks(markdown, language):
    return [token.content for token in MarkdownIt().parse(markdown) if token.info == language]


def test_the_impact_says_who_is_hit_and_how_long_the_budget_lasts(pages):
    # 0.1% of 30 days are 43.2 minutes.
    stops = ["The 'buy' flow fails (100/s at peak).", "'buy' uses up its error budget in 43.2m."]
    callers = ["Calls from 'web' time out after 300ms.", "'prices' serves only cached entries."]
    assert texts(pages["db"], "impact") == [*stops, *callers]
    assert texts(pages["prices"], "impact") == [
        "The 'buy' flow is degraded.",
        "'web' falls back to a default response.",
    ]


def test_thresholds_are_those_of_the_manifest(pages):
    looks = {look["shows"]: look for look in pages["db"]["looks"]}
    assert looks["connections in use"]["wrong"] == "above 112 (75% of connections.max)"
    assert looks["connections in use"]["query"] == 'sum(pg_stat_activity_count{instance=~"db.*"})'
    assert all(len(page["looks"]) <= 3 for page in pages.values())


def test_what_makes_it_worse_is_computed(pages):
    restart = "Do not restart it at peak, because 'db' would get 5k/s but can only serve 900/s."
    assert restart in texts(pages["prices"], "avoid")
    most = "Do not run more than 14 instances: each opens 10 connections to 'db', which allows 147."
    assert most in texts(pages["web"], "avoid")


def test_no_part_is_empty(pages):
    parts = ("meaning", "impact", "looks", "steps", "avoid", "limits", "drills")
    assert [(name, part) for name, page in pages.items() for part in parts if not page[part]] == []


def test_a_safe_step_never_does_what_the_page_warns_of(pages):
    (scale,) = (step for step in pages["web"]["steps"] if "kubectl patch hpa" in step["command"])
    # 20 are allowed, and the database has connections for 15.
    assert 4 < json.loads(scale["command"].split("'")[1])["spec"]["minReplicas"] <= 15


def test_an_index_leads_from_an_error_to_the_page(folder, capsys):
    assert main(["runbook", "-o", "runbook"]) == 0
    index = (folder / "runbook" / "README.md").read_text()
    assert "[db](db.md)" in next(line for line in index.splitlines() if line.startswith("| buy fails |"))
    assert "| FATAL: sorry, too many clients already | [db](db.md) |" in index
    assert sorted(file.name for file in Path("runbook").iterdir()) == [
        "README.md", "alerts.yaml", "db.md", "prices.md", "psp.md", "web.md",
    ]  # fmt: skip


def test_the_pages_are_markdown(folder, capsys):
    main(["runbook", "--of", "db"])
    html = MarkdownIt().enable("table").render(capsys.readouterr().out)
    for heading in ("Diagnosis", "Mitigation"):
        assert f"<h2>{heading}</h2>" in html
    assert html.startswith("<h1>db</h1>\n<p>If 'db' is down:</p>\n<ul>\n<li>Impact: The 'buy' flow fails")
    assert html.count("language-promql") == 3


def test_text_of_users_stays_text(folder, capsys):
    described = SHOP.replace("nodes: 1,", "nodes: 1, description: '<b>x</b> | `y` # z',")
    (folder / "archlint.yaml").write_text(described)
    main(["runbook", "--of", "db"])
    html = MarkdownIt().render(capsys.readouterr().out)
    assert "&lt;b&gt;x&lt;/b&gt; | `y` # z." in html


def test_an_unknown_component_is_answered_with_those_that_are_there(folder, capsys):
    assert main(["runbook", "--of", "dbb"]) == 2
    assert capsys.readouterr().err == "error: unknown component 'dbb'; expected one of db, prices, psp, web\n"


def test_a_service_is_judged_by_what_its_users_see(pages):
    failing, ready, _ = pages["web"]["looks"]
    assert (failing["shows"], failing["wrong"]) == ("share of requests that fail", "above 0.1% (the 'buy' SLO)")
    assert " or 0 * " in failing["query"]  # no failure is 0, and only no request at all is no data
    assert ready["wrong"] == "below 4"


def test_a_service_goes_back_before_it_grows(pages):
    assert [step["command"].split()[1] for step in pages["web"]["steps"]] == ["rollout", "patch", "logs", "delete"]


def test_weak_points_that_the_checks_report_stand_on_the_page(pages):
    (risk,) = (text for text in texts(pages["db"], "risks") if "LAW120" in text)
    assert risk.startswith("'db' has only 1 node")


def test_a_manual_takeover_says_what_it_costs(folder, capsys):
    store = "nodes: 2, replication: {mode: async, lag_p99: 2s}, load: {writes: 50/s}"
    store += ", failover: {automatic: false, time: 10m}"
    (folder / "archlint.yaml").write_text(f"archlint: 1\nsystem: {{name: shop}}\ndatastores: {{db: {{{store}}}}}\n")
    assert main(["runbook", "--format", "json"]) == 0
    [step] = [step for step in json.loads(capsys.readouterr().out)["pages"][0]["steps"] if step["is_first"]]
    assert step["do"].startswith("if its primary is lost, stop the old primary")
    assert step["cost"] == "it takes 10m, and the last 2s of writes (100 at peak) may be lost"


def test_alerts_follow_the_error_budget_and_lead_to_the_pages(folder, capsys):
    assert main(["runbook", "-o", "runbook"]) == 0
    groups = yaml.safe_load((folder / "runbook" / "alerts.yaml").read_text())["groups"]
    assert main(["slo", "--format", "prometheus", "-o", "slo.yaml"]) == 0
    of_slo = yaml.safe_load((folder / "slo.yaml").read_text())["groups"]
    shared = groups[: len(of_slo)]
    components = groups[len(of_slo) :]
    assert [[rule["expr"] for rule in group["rules"]] for group in shared] == [
        [rule["expr"] for rule in group["rules"]] for group in of_slo
    ]
    assert [group["name"] for group in components] == [f"component {name}" for name in ("web", "db", "prices", "psp")]
    # A query without data would look like a healthy component.
    assert all(group["rules"][-1]["alert"].endswith("_is_not_measured") for group in components)
    named = {rule["annotations"]["runbook"] for group in groups for rule in group["rules"] if "alert" in rule}
    assert all((folder / "runbook" / name).exists() for name in named)


def test_messages_are_part_of_the_impact(folder, capsys):
    (folder / "archlint.yaml").write_text(
        """\
archlint: 1
system: {name: shop}
services:
  web: {publishes: [{to: bus/orders, rate: 60/s, via: outbox}]}
  mailer: {consumes: [{from: bus/orders, max_lag: 10m}]}
brokers: {bus: {topics: {orders: {}}}}
"""
    )
    assert main(["runbook", "--format", "json"]) == 0
    pages = {page["name"]: page for page in json.loads(capsys.readouterr().out)["pages"]}
    assert texts(pages["mailer"], "meaning") == ["'mailer' consumes 'bus/orders'."]
    assert texts(pages["mailer"], "impact") == [
        "Messages pile up in 'bus/orders' (60/s at peak).",
        "After 10m, consumer lag on 'bus/orders' exceeds its target.",
        "To see how long messages can wait in 'bus/orders', set its `retention` or `max_length`.",
    ]
    assert texts(pages["bus"], "meaning") == ["'bus/orders' carries messages from 'web' to 'mailer'."]
    assert texts(pages["bus"], "impact") == [
        "'web' stores messages for 'bus/orders' and publishes them later.",
        "'mailer' receives no messages from 'bus/orders'.",
    ]


def pages_of(text, folder, capsys):
    (folder / "archlint.yaml").write_text("archlint: 1\nsystem: {name: shop}\n" + text)
    assert main(["runbook", "--format", "json"]) == 0
    return {page["name"]: page for page in json.loads(capsys.readouterr().out)["pages"]}


def test_more_instances_are_not_advised_where_a_check_would_report_them(folder, capsys):
    # The throughput is highest at sqrt(1 / 0.01) = 10 instances.
    web = "{replicas: 10, load: {peak: 100/s}, capacity: {per_replica: 100/s, usl: {alpha: 0, beta: 0.01}}}"
    found = pages_of(f"services: {{web: {web}, api: {{replicas: 4}}}}", folder, capsys)
    assert "instances" not in str(found["web"]["steps"])
    assert texts(found["web"], "avoid")[0].startswith("Do not run 11 instances.")
    assert "scale to 6 instances" in str(found["api"]["steps"])


def test_a_count_that_only_harms_beside_other_growth_says_so(folder, capsys):
    # 107 connections are usable: 6 + 4 pools of 10 fit, but 6 + 5 don't.
    service = "{replicas: 4, calls: [{to: db, pool: 10}]}"
    stores = "datastores: {db: {technology: postgresql, connections: 110}}"
    found = pages_of(f"services: {{api: {service}, web: {service}}}\n{stores}", folder, capsys)
    assert texts(found["web"], "avoid")[0].startswith("Do not run 5 instances if you also scale out other services.")


def test_commands_and_queries_are_those_of_the_platform(folder, capsys):
    found = pages_of(
        """\
services:
  api: {replicas: 1, calls: [orders]}
  api-admin: {technology: lambda}
  mailer: {restart: always, consumes: [{from: bus/mail, max_lag: 10m}]}
datastores: {orders: {technology: dynamodb}}
brokers: {bus: {technology: kafka, topics: {mail: {load: {peak: 5/s}}}}}
""",
        folder,
        capsys,
    )
    assert [name for name in ("api", "api-admin", "mailer", "orders") if "kube" in str(found[name])] == ["api"]
    assert 'pod=~"api-.*", pod!~"(api-admin).*"' in found["api"]["looks"][0]["query"]
    assert found["mailer"]["looks"][0]["limit"] == 3000  # 600s x 5/s


def test_a_large_system_still_names_the_flows_that_stop(folder, capsys, monkeypatch):
    monkeypatch.setattr("archlint.queries.runbook.pages.WORK", 0)
    assert main(["runbook", "--of", "db"]) == 0
    page = capsys.readouterr().out
    assert "The 'buy' flow fails (100/s at peak)." in page
    assert "Cascading failures weren't analysed" in page


def test_a_shortage_that_remains_does_not_forbid_more_instances(folder, capsys):
    # 75 instances survive the loss of a node of the cache, and so the check reports the next risk: a full flush.
    found = pages_of(
        """\
caches: {edge: {nodes: 4, zones: [a, b, c, d], backed_by: origin, hit_ratio: 90%, ttl: 1d}}
services: {origin: {replicas: 50, capacity: {per_replica: 50/s}}}
flows: {read: {entry: edge, peak: 10k/s, slo: 99.9%}}
""",
        folder,
        capsys,
    )
    assert "PRM112" in str(found["origin"]["risks"])
    assert "instances" not in str(found["origin"]["avoid"])
    assert "scale to 75 instances" in str(found["origin"]["steps"])


def test_a_page_leaves_out_what_is_empty_and_names_the_fields_once(folder, capsys):
    main(["runbook", "--of", "psp"])
    page = capsys.readouterr().out
    empty = ("Escalate to:", "Limits", "## Last drills", "Trade-off: none", "Check with ")
    assert [words for words in empty if words in page] == []
    assert "To complete this page, add to the manifest:\n- `owner`\n- `rate_limit`\n- `verification`\n" in page


@pytest.mark.parametrize("name", ["web", "db", "prices", "psp"])
def test_a_query_is_broken_into_lines_and_stays_the_same(pages, capsys, name):
    main(["runbook", "--of", name])
    blocks = code_blocks(capsys.readouterr().out, "promql")
    for block, look in zip(blocks, pages[name]["looks"], strict=True):
        assert "".join(block.split()) == "".join(look["query"].split())
        assert all(line.count('"') % 2 == 0 for line in block.splitlines())


def test_a_service_whose_store_is_full_is_told_to_add_no_instances(folder, capsys):
    (folder / "archlint.yaml").write_text(SHOP.replace("max: 150", "max: 12"))
    main(["runbook", "--of", "web"])
    assert "Do not add instances: each opens 10 connections to 'db'" in capsys.readouterr().out


@pytest.mark.parametrize("name", ["web", "db", "prices"])
def test_a_command_is_broken_into_lines_that_a_shell_joins_again(pages, capsys, name):
    main(["runbook", "--of", name])
    blocks = code_blocks(capsys.readouterr().out, "sh")
    commands = [step["command"] for step in pages[name]["steps"] if step["command"]]
    assert sorted(block.replace("\\\n", "").strip() for block in blocks) == sorted(commands)
    assert all(line.count("'") % 2 == 0 for block in blocks for line in block.splitlines())


@pytest.mark.parametrize("technology", ["nodejs", "django", "spring-boot", "envoy", "grpc"])
def test_every_line_fits_a_terminal(folder, capsys, technology):
    manifest = SHOP.replace("  web:\n", f"  web:\n    technology: {technology}\n")
    (folder / "archlint.yaml").write_text(manifest.replace("99.9%}", "99.9%, latency_p99: 1s}"))
    main(["runbook"])
    main(["runbook", "--of", "web", "--of", "db", "--of", "prices", "--of", "psp"])
    assert [line for line in capsys.readouterr().out.splitlines() if len(line) > 80] == []


def test_a_document_says_once_what_pages_share_and_a_file_is_complete(folder, capsys):
    services = "services: {web: {replicas: 2}, api: {replicas: 4}}"
    (folder / "archlint.yaml").write_text(f"archlint: 1\nsystem: {{name: shop}}\n{services}")
    main(["runbook"])
    document = capsys.readouterr().out
    _, web, api, warnings = document.split("\n# ")
    assert all("First steps:\n1. If the problem started with a deploy" in page for page in (web, api))
    assert document.count("you lose the new features") == document.count("Do not increase") == 1
    assert "- web and api: Do not increase retries" in warnings
    assert "scale to 3 instances" in web
    main(["runbook", "-o", "pages"])
    page = (folder / "pages" / "api.md").read_text()
    shared = ("you lose the new features", "Do not increase", "don't assume the component is healthy")
    assert all(words in page for words in shared)
    assert (folder / "pages" / "README.md").read_text().count("`owner`") == 1


LIKELY = """\
archlint: 1
system: {name: shop}
flows: {buy: {entry: web, peak: 10/s, slo: 99%}}
services:
  web: {replicas: 6, zones: [a, b, c], calls: [good, poor, {to: hints, fallback: degrade}]}
externals: {idle: {sla: 80%}, hints: {sla: 90%}, good: {sla: 99.9%}, poor: {sla: 99.5%}}
"""


def test_what_is_most_likely_to_stop_users_comes_first(folder, capsys):
    (folder / "archlint.yaml").write_text(LIKELY)
    main(["runbook"])
    start, *pages, _ = capsys.readouterr().out.split("\n# ")
    assert [page.split()[0] for page in pages] == ["poor", "good", "web", "hints", "idle"]
    assert "- buy fails: check poor, good and web." in start


def test_a_long_index_follows_the_pages(folder, capsys):
    flows = ", ".join(f"f{number}: {{entry: web}}" for number in range(6))
    (folder / "archlint.yaml").write_text(LIKELY.replace("flows: {", f"flows: {{{flows}, "))
    main(["runbook"])
    document = capsys.readouterr().out
    assert (
        document.index("# poor")
        < document.index("# By symptom")
        < document.index("- f5 fails: check poor, good and web.")
    )


@pytest.mark.parametrize("options", [(), ("--of", "web", "--of", "db", "--of", "prices", "--of", "psp")])
def test_each_page_begins_with_who_how_long_and_what_to_do(folder, capsys, options):
    main(["runbook", *options])
    pages = [page for page in f"\n{capsys.readouterr().out}".split("\n# ") if " is down:" in page]
    assert len(pages) == 4
    for page in pages:
        start = "\n".join(page.splitlines()[:12])
        assert start.index("- Impact: ") < start.index("- Urgency: ") < start.index("First steps:\n1. ")


@pytest.mark.parametrize(
    ("store", "first"),
    [
        ("{technology: postgresql, nodes: 1}", "If a node has stopped"),
        ("{technology: postgresql, nodes: 2, failover: {automatic: true, time: 30s}}", "wait 30s for automatic"),
        ("{technology: postgresql@16, nodes: 2, failover: {automatic: false}}", "stop the old primary"),
        ("{technology: dynamodb}", "the Amazon DynamoDB status page"),
    ],
)
def test_the_first_step_is_for_an_outage(folder, capsys, store, first):
    steps = pages_of(f"datastores: {{db: {store}}}", folder, capsys)["db"]["steps"]
    assert first.lower() in next(step["do"] for step in steps if step["is_first"]).lower()


@pytest.mark.parametrize(("deliveries", "pauses"), [("3", True), ("unlimited", False)])
def test_a_consumer_is_paused_before_its_messages_use_up_their_deliveries(folder, capsys, deliveries, pauses):
    found = pages_of(
        f"""\
services: {{biller: {{consumes: [{{from: bus/orders, max_deliveries: {deliveries}}}], calls: [db]}}}}
datastores: {{db: {{}}}}
brokers: {{bus: {{technology: sqs, topics: {{orders: {{load: {{peak: 5/s}}}}}}}}}}
""",
        folder,
        capsys,
    )
    assert ("pause 'biller'" in found["db"]["steps"][0]["do"]) == pauses
    assert "pause" not in str(found["biller"]["steps"])


def test_a_threshold_that_no_file_states_is_called_a_rule_of_thumb(folder, capsys):
    main(["runbook", "--of", "db"])
    page = capsys.readouterr().out
    assert "1. Connections in use: unhealthy above 112 (75% of connections.max).\n" in page
    assert "2. Longest transaction: unhealthy above 5m (rule of thumb).\n" in page


def test_reads_and_writes_fill_a_store_together(folder, capsys):
    store = "{load: {reads: 300/s, writes: 20/s}, capacity: {reads: 1000/s, writes: 100/s}}"
    page = pages_of(f"datastores: {{db: {store}}}", folder, capsys)["db"]
    assert "capacity: 50% used at peak, saturated at 2x peak load" in texts(page, "limits")  # 30% + 20%


@pytest.mark.parametrize(
    "section",
    [
        "networks: {part: {kind: load-balancer, technology: nlb}}",
        "networks: {part: {kind: load-balancer, technology: alb}}",
        "datastores: {part: {technology: snowflake}}",
        "caches: {part: {technology: dax}}",
    ],
)
def test_a_managed_service_has_no_instance_to_restart(folder, capsys, section):
    (step,) = pages_of(section, folder, capsys)["part"]["steps"]
    assert "status page" in step["do"]


def test_a_page_lists_only_the_drills_that_took_place(folder, capsys):
    store = "nodes: 2, failover: {automatic: true, proven: 2026-11-01}, backup: {every: 1d},"
    (folder / "archlint.yaml").write_text(SHOP.replace("nodes: 1,", store))
    main(["runbook", "--of", "db", "--today", "2026-11-15"])
    page = capsys.readouterr().out
    assert "## Last drills\n\n- Passed on 2026-11-01" in page
    assert "Never tested" not in page


def test_json_has_no_private_fields(pages):
    records = [*pages["db"]["looks"], *pages["db"]["steps"]]
    assert [key for record in records for key in record if key.startswith("_")] == []
