"""A command is printed only where the manifest supports it, and has been checked against a server or its manual."""

import csv
import json
import re
import shlex
from pathlib import Path

import pytest

from archlint.cli.main import main
from archlint.knowledge.catalogue import Catalogue

MANUAL = "nodes: 2, failover: {automatic: false}"
PODS = "scheduling: {spread: zone}"
NAMES_ITS_TARGET = (
    r"-h |--(context|region|project|resource-group|node|endpoints|bootstrap-server)|ssh HOST|_URL|-c CONFIG"
    r"|/resourceGroups/|DATA_DIR|PID_FILE|SOCKET_FILE|BINLOG_FILES"
)
# A restore recreates the standby, a failover saves the new role, and the others pass data between two programs.
CHAINED_STEPS = ("restore", "failover", "stop", "catch-up", "repoint", "rebuild", "reload")


@pytest.fixture(scope="module")
def known():
    catalogue = Catalogue()
    technologies = [catalogue.technology(slug) for slug in catalogue.slugs()]
    return [(one.slug, entry) for one in technologies for entry in (*one.actions, *one.commands)]


@pytest.fixture
def steps(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)

    def of(manifest):
        """Those of its first component."""
        (tmp_path / "archlint.yaml").write_text(f"archlint: 1\nsystem: {{name: shop}}\n{manifest}\n")
        assert main(["runbook", "--format", "json"]) == 0
        name = re.search(r": \{(\w+): ", manifest)[1]
        return next(page["steps"] for page in json.loads(capsys.readouterr().out)["pages"] if page["name"] == name)

    return of


def test_the_table_has_every_command_with_what_it_was_checked_against(known):
    with Path(__file__).with_name("runbook_commands.tsv").open(encoding="utf-8") as file:
        rows = list(csv.DictReader(file, delimiter="\t", quoting=csv.QUOTE_NONE))
    assert [(row["technology"], row["command"]) for row in rows] == [(slug, entry.command) for slug, entry in known]
    folder = Path(__file__).parents[2] / "real"
    real_tests = "".join((folder / name).read_text("utf-8") for name in ("test_commands.py", "test_failovers.py"))
    for row in rows:
        kind, _, where = row["checked against"].partition(": ")
        if row["technology"] in ("postgresql", "mysql", "mariadb", "redis"):
            assert f"def {where}(" in real_tests
        else:
            assert kind == "manual"
            assert where


def test_each_command_is_one_for_a_shell_and_names_its_target(known):
    for _, entry in known:
        parts = [[]]
        for word in shlex.split(entry.command):
            if word in ("&&", "||", "|"):
                parts.append([])
            else:
                parts[-1].append(word)
        assert len(parts) == 1 or entry.step in CHAINED_STEPS
        for words in parts:
            assert not {";", "then"} & set(words)
            assert words[0].endswith("echo") or re.search(NAMES_ITS_TARGET, " ".join(words))
        assert entry.target
        assert getattr(entry, "when", True)


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("store", "command", "needs"),
    [
        ("technology: postgresql@16", "pg_promote", ""),
        ("technology: postgresql", "pg_promote", ""),
        ("technology: postgresql@11", "", ""),
        ("technology: postgresql@16, mode: patroni", "", ""),
        ("technology: cnpg@16", "", ""),
        ("technology: patroni", "patronictl -c CONFIG_FILE failover", ""),
        ("technology: azure-postgresql@16", "flexible-server replica promote", ""),
        ("technology: azure-mysql", "replica stop-replication", ""),
        ("technology: alloydb", "alloydb instances failover", ""),
        ("technology: rds-postgresql@16", "promote-read-replica", ""),
        ("technology: aurora-mysql", "failover-db-cluster", ""),
        ("technology: cloud-sql-mysql", "promote-replica", ""),
        ("technology: mysql@8.4, mode: replication", "STOP REPLICA", ""),
        ("technology: mysql@8.0, mode: replication", "STOP SLAVE", ""),
        ("technology: mysql@5.7, mode: replication", "STOP SLAVE", ""),
        ("technology: mysql@8.4, mode: replication, replication: semi-sync", "sync_source_enabled = ON", ""),
        ("technology: mysql@8.0.23, mode: replication, replication: semi-sync", "sync_master_enabled = ON", ""),
        ("technology: mysql@8.0, mode: replication, replication: semi-sync", "sync_source_enabled = ON", ""),
        ("technology: mariadb, mode: replication, replication: semi-sync", "sync_master_enabled = ON", ""),
        ("technology: mysql@8, mode: replication", "STOP REPLICA", ""),
        ("technology: mysql@8.4", "", "mode"),
        ("technology: mysql@8.4, replication: async", "STOP REPLICA", ""),
        ("technology: mysql@8.4, replication: semi-sync", "sync_source_enabled = ON", ""),
        ("technology: mysql@8.4, replication: {lag_p99: 1s}", "STOP REPLICA", ""),
        ("technology: mysql@8.4, replication: {factor: 2}", "STOP REPLICA", ""),
        ("technology: mysql@8.4, replication: {members: [{mode: semi-sync}]}", "sync_source_enabled = ON", ""),
        ("technology: mysql@8.4, settings: {rpl_semi_sync_source_enabled: 'ON'}", "sync_source_enabled = ON", ""),
        ("technology: mysql@5.7, replication: async", "STOP SLAVE", ""),
        ("technology: mysql, replication: async", "STOP REPLICA", ""),
        ("technology: mysql@8.4, replication: quorum", "", "mode"),
        ("technology: mysql@8.4, replication: multi-leader", "", "mode"),
        ("technology: mysql@8.4, mode: group-replication, replication: sync", "", ""),
        ("technology: mariadb, replication: semi-sync", "sync_master_enabled = ON", ""),
        ("technology: galera, replication: sync", "", ""),
        ("technology: redis, replication: async", "", "mode"),
        ("technology: elasticache, replication: async", "", "mode"),
        ("technology: mysql@8.4, mode: group-replication", "", ""),
        ("technology: galera", "", ""),
        ("technology: mariadb, mode: replication", "STOP SLAVE", ""),
        ("technology: redis", "", "mode"),
        ("technology: redis, mode: standalone", "REPLICAOF NO ONE", ""),
        ("technology: redis@4, mode: standalone", "", ""),
        ("technology: redis-cluster", "CLUSTER FAILOVER", ""),
        ("technology: redis, settings: {cluster-enabled: 'yes'}", "CLUSTER FAILOVER", ""),
        ("technology: valkey, mode: sentinel", "valkey-cli -h SENTINEL_HOST", ""),
        ("technology: elasticache, mode: cluster", "", ""),
        ("technology: elasticache, mode: replication", "--primary-cluster-id REPLICA", ""),
        ("technology: memorystore-redis, mode: standalone", "", ""),
    ],
)
def test_a_failover_fits_mode_version_and_provider(steps, store, command, needs):
    (step,) = (step for step in steps(f"datastores: {{db: {{{store}, {MANUAL}}}}}") if step["kind"] == "failover")
    assert command in step["command"]
    assert needs in step["needs"]
    assert step["afterwards"]
    assert (bool(step["command"]), bool(step["needs"])) == (bool(command), bool(needs))


@pytest.mark.tier("ci")
@pytest.mark.parametrize("automatic", ["true", "false"])
@pytest.mark.parametrize(
    ("store", "setting"),
    [
        ("postgresql, replication: semi-sync", "synchronous_standby_names"),
        ("mysql, replication: semi-sync", "rpl_semi_sync_source_enabled"),
        ("mysql@5.7, replication: semi-sync", "rpl_semi_sync_master_enabled"),
        ("mysql, replication: async", None),
        ("patroni, replication: semi-sync", None),
        ("rds-mysql, replication: semi-sync", None),
    ],
)
def test_a_promoted_standby_is_checked_for_the_setting_that_makes_commits_wait(steps, store, setting, automatic):
    found = steps(f"datastores: {{db: {{technology: {store}, nodes: 3, failover: {{automatic: {automatic}}}}}}}")
    texts = [step["afterwards"] for step in found]
    texts += [step["command"] for step in found if step["kind"] == "failover"]
    # The promotion's words for other replication modes begin with this condition.
    unconditional = " ".join(text.partition("If replication is semi-synchronous")[0] for text in texts)
    named = re.findall(r"\w*sync\w*_\w+", unconditional)
    settings = {name for name in named if not name.endswith("_clients")}  # that is a status variable
    assert settings == ({setting} if setting else set())


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("store", "may_lose"),
    [
        ("postgresql, zones: [a, b, c]", False),
        ("postgresql, zones: [a, b]", True),
        ("mysql, zones: [a, b, c]", True),
        ("mysql, zones: [a, b, c], settings: {rpl_semi_sync_source_timeout: 4294967295}", False),
        ("patroni, zones: [a, b, c]", True),
    ],
)
def test_a_promotion_only_promises_to_lose_nothing_if_every_commit_is_replicated(steps, store, may_lose):
    failover = "failover: {automatic: false}"
    found = steps(f"datastores: {{db: {{technology: {store}, nodes: 3, replication: semi-sync, {failover}}}}}")
    (step,) = (step for step in found if step["kind"] == "failover")
    assert ("may be lost" in step["cost"]) is may_lose


@pytest.mark.parametrize(
    "store",
    [
        "technology: postgresql@16, failover: {time: 1m}",
        "technology: postgresql@16, failover: {automatic: false, controller: other}",
        "technology: postgresql@16, failover: {automatic: false, to: other}",
        "technology: aurora, failover: {automatic: false, scope: region}",
        "technology: redis-cluster, failover: {automatic: false, scope: region}",
    ],
)
def test_no_command_promotes_where_something_else_takes_over(steps, store):
    found = steps(f"datastores: {{db: {{{store}, nodes: 2}}, other: {{technology: etcd}}}}")
    assert [step["command"] for step in found if step["kind"] == "failover"] == [""]


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("store", "command"),
    [
        ("technology: alloydb", "alloydb clusters promote"),
        ("technology: azure-sql", "failover-group set-primary"),
        ("technology: cosmos-db", "offline-region"),
        ("technology: elasticache, mode: replication", "failover-global-replication-group"),
    ],
)
def test_a_failover_to_another_region_has_its_own_command(steps, store, command):
    found = steps(f"datastores: {{db: {{{store}, failover: {{automatic: false, scope: region}}}}}}")
    (step,) = (step for step in found if step["kind"] == "failover")
    assert command in step["command"]


def test_a_restore_that_is_not_for_a_standby_is_followed_by_one_that_is(known):
    restores = [(slug, entry) for slug, entry in known if getattr(entry, "step", "") == "restore"]
    plain = {slug for slug, entry in restores if "standby" in entry.fit.not_for}
    assert plain == {"alloydb", "aurora", "azure-mysql", "azure-postgresql", "documentdb", "neptune", "rds"}
    for slug in plain:
        *of_tiers, _, second = (entry for other, entry in restores if other == slug)
        assert all(entry.fit.condition.tier for entry in of_tiers)
        for entry in (*of_tiers, second):
            assert "standby" not in entry.fit.not_for
            assert "standby" in entry.target


def test_no_command_promotes_a_standby_that_does_not_exist(steps):
    found = steps("datastores: {db: {technology: postgresql@16, nodes: 1, failover: {automatic: false}}}")
    assert [(step["command"], step["needs"]) for step in found if step["kind"] == "failover"] == [
        ("", "the standby in `nodes`")
    ]


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("manifest", "has", "has_not"),
    [
        ("services: {web: {replicas: 3}}", "", "."),
        ("services: {web: {replicas: 3, restart: always}}", "", "."),
        ("services: {web: {replicas: 3, scheduling: none, technology: ec2}}", "", "."),
        ("services: {web: {runs_on: [box], scheduling: none}, box: {technology: kubernetes}}", "", "."),
        ("services: {box: {technology: docker-compose}, web: {runs_on: [box]}}", "", "."),
        (f"services: {{web: {{replicas: 2, {PODS}}}}}", "deployment/web --current-replicas=2 --replicas=3", "hpa"),
        (f"services: {{web: {{replicas: {{min: 2, max: 5}}, {PODS}}}}}", "patch hpa/web", "kubectl scale"),
        (f"services: {{Order_API: {{replicas: 2, {PODS}}}}}", "deployment/NAME", "(?i)order"),
        (f"services: {{web: {{replicas: 2, stateful: true, {PODS}}}}}", "statefulset/web", "deployment|delete"),
        ("services: {web: {scheduling: {spread: every-host}}}", "daemonset/web", "deployment"),
        ("services: {web: {replicas: 3, runs_on: [box]}, box: {technology: compose}}", "restart CONTAINER", "kubectl"),
        (
            "services: {web: {replicas: 3, runs_on: [box]}, box: {technology: systemd}}",
            "systemctl restart web",
            "docker",
        ),
        ("services: {web: {replicas: {min: 2, max: 5}, technology: fargate}}", "--min-capacity 5", "desired-count"),
        ("services: {web: {replicas: {min: 2, max: 5}, technology: cloud-run}}", "--min 5", "kubectl"),
        ("services: {web: {technology: lambda}}", "update-alias", "kubectl"),
        (f"jobs: {{night: {{every: 1d, {PODS}}}}}", "--from=cronjob/night", "deployment"),
        (f"jobs: {{once: {{{PODS}}}}}", "", "."),
        (f"datastores: {{db: {{technology: mongodb, {PODS}}}}}", "kubectl logs", "delete"),
        (f"datastores: {{db: {{disk: {{persistent: false}}, {PODS}}}}}", "kubectl logs", "delete"),
        (f"datastores: {{db: {{disk: {{persistent: true}}, {PODS}}}}}", "delete pod POD", "deployment"),
        ("datastores: {db: {technology: postgresql}}", "psql -h db ", "kubectl|docker"),
        ("datastores: {db: {technology: postgresql, nodes: 2}}", "psql -h DB_HOST ", "-h db"),
        ("datastores: {db: {technology: postgresql@9.6}}", "", "."),
        ("datastores: {db: {technology: timescaledb}}", "psql -h db ", "kubectl"),
        ("datastores: {db: {technology: rds-postgresql}}", "psql -h DB_HOST ", "mysql"),
        ("datastores: {db: {technology: rds-mysql}}", "mysql.rds_kill_query", "KILL QUERY|mariadb"),
        ("datastores: {db: {technology: rds-mariadb}}", "mysql.rds_kill_query", "KILL QUERY|mysql -h"),
        ("datastores: {db: {technology: azure-mysql}}", "processlist", "(?i)kill"),
        ("datastores: {db: {technology: dynamodb, backup: {point_in_time: 5m}}}", "restore-table", "rds"),
        ("datastores: {db: {technology: dynamodb, backup: {every: 1d}}}", "", "."),
        ("datastores: {db: {technology: rds, settings: {BackupRetentionPeriod: 7}}}", "restore-db-instance", "psql"),
        ("datastores: {db: {technology: rds, settings: {BackupRetentionPeriod: 0}}}", "", "."),
        ("caches: {hot: {technology: elasticache-serverless}}", "", "."),
        ("caches: {hot: {technology: elasticache-memcached}}", "", "."),
        ("brokers: {bus: {technology: msk}}", "", "."),
        ("brokers: {bus: {technology: amazon-mq-rabbitmq}}", "", "."),
    ],
)
def test_commands_are_those_that_the_manifest_supports(steps, manifest, has, has_not):
    found = steps(manifest)
    commands = "".join(step["command"] for step in found)
    assert has in commands
    assert all(step["afterwards"] for step in found if re.search("roll back|scale to|restore the", step["do"]))
    assert not re.search(has_not, commands)
    assert all(step["do"].startswith("if ") for step in found)
    assert all(step["target"] and "$" not in step["target"] + step["command"] for step in found if step["command"])


def test_an_own_platform_has_its_commands_and_an_action_of_the_last_release_still_works(steps, tmp_path):
    (tmp_path / "archlint.toml").write_text('technologies = "own"')
    (tmp_path / "own").mkdir()
    (tmp_path / "own" / "tide.yaml").write_text(
        "slug: tide\nname: Tide\nkinds: [service]\nx-page: &page {title: Tide, year: 2026}\n"
        "actions: [{do: look, command: tide look $name, cost: none, undo: none, source: *page}]\n"
        "commands: [{step: restart, command: tide bounce $name ID, target: one instance, source: *page}]\n"
    )
    commands = [step["command"] for step in steps("services: {web: {technology: tide}}")]
    assert commands == ["", "tide look web", "", "tide bounce web ID"]
