"""An ignore or a waiver hides nothing that is new in another place, and the reviewer sees the dates of waivers."""

import json
import re
from pathlib import Path

import pytest

from tests.support.gate.repository import below, commit, edit, write
from tests.support.gate.running import FILES, codes
from tests.support.gate.shop import CHART, DATABASE, SOUND
from tests.support.manifests import LIVE, PLAIN

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


SELECT = ("--select", "LAW120,OPS010,CHG001,MAN")
HOOK = ("--allow-new-ignores", *SELECT)
EU, US, TEMPLATE = "chart/values-prod-eu.yaml", "chart/values-prod-us.yaml", "chart/templates/web.yaml"
PILOT = CHART | {EU: "replicaCount: 6\n", US: "replicaCount: 1\n"}
WAIVER = "waivers:\n  - {check: LAW120, path: services.web, owner: ann, until: 2099-01-31, reason: a pilot%s}\n"
IGNORE = "  # archlint: ignore[LAW120] a pilot\n"
IGNORED = {TEMPLATE: CHART[TEMPLATE].replace("  replicas:", f"{IGNORE}  replicas:")}


def waived(environments=None):
    return {"archlint.yaml": LIVE + WAIVER % (f", productions: [{environments}]" if environments else "")}


SUPPRESSIONS = {
    "waiver": waived(),
    "waiver of one": waived("prod-us"),
    "ignore": {"archlint.yaml": LIVE} | IGNORED,
    "ignore of one": {"archlint.yaml": LIVE, US: f"{IGNORE.lstrip()}replicaCount: 1\n"},
}


@pytest.mark.parametrize("file", [EU, "chart/values-prod-za.yaml"], ids=["older production", "new production"])
@pytest.mark.parametrize("suppression", SUPPRESSIONS.values(), ids=SUPPRESSIONS)
def test_the_same_harm_is_new_in_another_environment(gate, suppression, file):
    commit(PILOT | suppression)
    write({file: "replicaCount: 1\n"})
    assert [(finding["code"], finding["file"]) for finding in gate(*HOOK)] == [("LAW120", file)]
    write({file: "replicaCount: 1  # archlint: ignore[LAW120] nobody uses it\n"})
    assert gate(*HOOK) == []


@pytest.mark.parametrize("suppression", SUPPRESSIONS.values(), ids=SUPPRESSIONS)
def test_it_still_covers_what_it_covered(gate, archlint, suppression):
    commit(PILOT | suppression)
    edit("chart/values.yaml", "web:1", "web:2")
    assert gate(*HOOK) == []
    for environment in ("prod-eu", "prod-us"):
        assert archlint("check", *SELECT, "--env", environment, "--fail-on", "warning").code == 0


@pytest.mark.parametrize(
    "files", [CHART | waived(), PILOT | waived("prod-us, production-eu")], ids=["one production", "named"]
)
def test_a_waiver_that_came_before_its_risk_needs_a_new_reason(gate, files):
    commit(files)
    write({EU: "replicaCount: 1\n"})
    assert codes(gate(*HOOK)) == ["LAW120"]
    edit("archlint.yaml", "a pilot", "the site closes in May")
    assert gate(*HOOK) == []


def test_an_environment_that_is_added_to_a_waiver_is_a_new_suppression(gate):
    commit(PILOT | waived("prod-us"))
    write({EU: "replicaCount: 1\n"} | waived("prod-us, prod-eu"))
    assert codes(gate(*SELECT)) == ["LAW120"]
    assert (gate(*HOOK), len(gate.report["since"]["accepted"])) == ([], 1)


def test_a_shared_ignore_with_a_new_reason_is_a_new_suppression(gate):
    commit(PILOT | SUPPRESSIONS["ignore"])
    write({EU: "replicaCount: 1\n"})
    edit(TEMPLATE, "a pilot", "both sites close in May")
    assert codes(gate(*SELECT)) == ["LAW120"]
    assert (gate(*HOOK), len(gate.report["since"]["accepted"])) == ([], 1)


def test_an_ignore_in_a_shared_chart_hides_nothing_new_in_another_project(gate):
    manifest = LIVE.replace("auto", "{helm: ../chart, values: values.yaml}")
    for name, count in (("a", 1), ("b", 6)):
        write(below(name, {"archlint.yaml": manifest.replace("shop", name), "values.yaml": f"replicaCount: {count}\n"}))
    commit(CHART | IGNORED)
    edit("b/values.yaml", "6", "1")
    assert [finding["file"] for finding in gate(*HOOK) if finding["code"] == "LAW120"] == ["b/values.yaml"]


@pytest.mark.parametrize("suppression", ["waiver", "baseline"])
def test_environments_with_equal_files_do_not_share_a_suppression(archlint, suppression):
    values = [f"chart/values-prod-{region}.yaml" for region in ("ap", "eu", "us")]
    write(CHART | dict.fromkeys(values, "replicaCount: 1\n") | {"archlint.yaml": LIVE})
    archlint("baseline", "write", "--env", "prod-eu", *SELECT)
    options = ("--baseline", ".archlint-baseline.json") if suppression == "baseline" else ()
    commit(dict.fromkeys(values, "replicaCount: 6\n"))
    write(dict.fromkeys(values, "replicaCount: 1\n") | ({} if options else waived("production-eu")))
    shown = archlint("check", "--new-since", "HEAD", *HOOK, *options, "--format", "concise").out
    assert re.findall(r"(?m)^(\S+?):\d.* LAW120", shown) == [values[0], values[2]]


def test_a_waiver_covers_what_only_its_environment_deploys(gate):
    waiver = "check: OPS010, path: datastores.orders, owner: ann, until: 2099-01-31, reason: a copy"
    commit(PILOT | {"archlint.yaml": LIVE, "reports/prod-us/main.tf": SOUND})
    write({"archlint.yaml": f"{LIVE}waivers: [{{{waiver}, productions: [prod-us]}}]\n"})
    write({"reports/prod-us/main.tf": DATABASE})
    assert gate(*HOOK) == []


def test_the_ignore_of_a_deletion_is_for_its_own_environment(gate):
    other = SOUND.replace("orders", "users")
    commit({f"envs/prod-{region}/main.tf": DATABASE + other for region in ("eu", "us")})
    ignore = "# archlint: ignore[CHG001] aws_db_instance.orders: it was never used\n"
    write({"envs/prod-eu/main.tf": other, "envs/prod-us/main.tf": ignore + other})
    assert [finding["file"] for finding in gate(*FILES, *HOOK)] == ["envs/prod-eu/main.tf"]


@pytest.mark.parametrize(
    ("files", "message"),
    [
        (PILOT | waived("prod-us, prod-ue"), "unknown production environment: `prod-ue`"),
        (PILOT | waived("prod-eu"), "matches no finding"),
        ({"archlint.yaml": PLAIN + WAIVER % ", productions: [prod]"}, "unknown production environment: `prod`"),
    ],
)
def test_a_waiver_without_effect_in_its_environments_is_reported(archlint, files, message):
    write(files)
    assert message in archlint("check", *SELECT, "--format", "concise").out


def until(*days, check="OPS010", path="datastores.db"):
    rows = (f"  - {{check: {check}, path: {path}, owner: ann, reason: soon, until: {day}}}\n" for day in days)
    return {"archlint.yaml": f"{PLAIN}waivers:\n{''.join(rows)}"}


def shown(archlint, *options, today="2027-02-10"):
    result = archlint("check", "--new-since", "HEAD", "--fail-on", "warning", "--today", today, *SELECT, *options)
    assert result.code == 0, result.out
    return " ".join(result.out.split())


@pytest.mark.parametrize("today", ["2027-01-20", "2027-02-10"], ids=["running", "expired"])
@pytest.mark.parametrize(
    "head",
    [
        until("2037-01-31"),
        until("2027-01-31", "2037-01-31"),
        until("2037-01-31", path="datastores.db.backup"),
        until("2037-01-31", check="no-backup"),
    ],
    ids=["date", "second waiver", "path", "slug"],
)
def test_a_prolonged_waiver_is_shown_with_both_dates_and_is_not_fixed(archlint, head, today):
    commit(until("2027-01-31"))
    write(head)
    for options in ((), ("--allow-new-ignores", "--format", "markdown")):
        text = shown(archlint, *options, today=today)
        assert "now expires on 2037-01-31 instead of 2027-01-31" in text
        assert "1 waiver extended" in text
        assert "fixed" not in text
    since = json.loads(shown(archlint, "--format", "json", today=today))["since"]
    assert [(own["until_before"], own["until"]) for own in since["prolonged_waivers"]] == [("2027-01-31", "2037-01-31")]


def test_a_shortened_waiver_is_not_prolonged(archlint):
    commit(until("2037-01-31"))
    write(until("2028-01-31"))
    assert "extended" not in shown(archlint).lower()


@pytest.mark.parametrize("format", ["text", "concise", "full", "grouped", "markdown", "github"])
def test_a_pass_names_the_waivers_that_have_expired(archlint, format):
    commit(until("2027-01-31"))
    Path("notes.txt").write_text("text")
    expired = "Expired: archlint.yaml:5: the OPS010 waiver for datastores.db expired on 2027-01-31."
    assert expired in shown(archlint, "--format", format).replace("`", "")
    assert "Expired" not in shown(archlint, "--format", format, today="2027-01-31")
