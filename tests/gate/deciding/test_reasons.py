"""Each reason why a finding is not new, with the nearest change that it must not excuse."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from archlint.gate.deciding.reasons import REASONS
from tests.support.gate.reasons import CALLER, COMPOSE, POOLS, SCALER, fixed, pools, server
from tests.support.gate.repository import commit, edit, write
from tests.support.gate.running import FILES, change, codes, edits_of
from tests.support.gate.shop import DATABASE, LIVE, SOUND, replicas

pytestmark = pytest.mark.usefixtures("repository")


def test_the_manual_lists_the_reasons_in_their_order():
    page = (Path(__file__).parents[3] / "docs/reference/gate-rules.md").read_text(encoding="utf-8")
    table = page.partition("| reason | the finding |")[2].partition("\n\n")[0]
    sentences = [reason.sentence.format(revision="REV") for reason in REASONS]
    assert re.findall(r"^\| ([^|]+) \|", table, re.MULTILINE) == sentences


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("head", "is_new"),
    [
        (server("front", image="registry.example/team/web:2"), False),
        (server("shop-web", image="registry.example/store:2"), False),
        (server("front").replace("Service\nmetadata: {name: front}", "Service\nmetadata: {name: web}"), False),
        (server("billing"), True),
    ],
    ids=["its image", "its name", "its Service", "nothing"],
)
def test_a_renamed_workload_is_known_by_what_it_keeps(gate, head, is_new):
    change({"all.yaml": server("web")}, {"all.yaml": head})
    assert ("LAW120" in codes(gate(*FILES))) == is_new


@pytest.mark.parametrize(("name", "new"), [("tickets", []), ("bus-tickets", ["bus-tickets"])])
def test_a_renamed_workload_may_drop_a_word_but_not_swap_one(gate, name, new):
    change({"all.yaml": server("ferry-tickets")}, {"all.yaml": server(name, image="registry.example/store:2")})
    assert [finding["component"] for finding in gate(*FILES, "--select", "LAW120")] == new


def test_the_finding_of_a_host_stays_when_its_first_service_leaves(gate):
    services = [f"  {name}: {{image: {name}, restart: always, ports: ['80']}}\n" for name in ("api", "blog", "web")]
    change({"compose.yaml": "services:\n" + "".join(services)}, {"compose.yaml": "services:\n" + "".join(services[1:])})
    assert gate(*FILES) == []
    assert "LAW124" in codes(gate.report["findings"])
    assert "LAW124" not in fixed(gate)


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("base", "head", "stops", "fixes"),
    [(100, 80, [], ["LIM002"]), (100, 50, [], ["LIM002"]), (89, 91, ["LIM002"], []), (50, 80, ["LIM003"], [])],
)
def test_a_repair_passes_and_counts_as_fixed(gate, base, head, stops, fixes):
    change(pools(base), pools(head))
    assert (codes(gate()), fixed(gate)) == (stops, fixes)
    assert gate.report["since"]["no_longer_judged"] == []


@pytest.mark.parametrize(("limit", "stops"), [(150, False), (50, True)])
def test_to_raise_a_default_part_of_the_way_passes(gate, limit, stops):
    manifest = POOLS.replace("from: auto\n", "") % 20 + "    replicas: 10\ndatastores:\n  orders:\n"
    commit({"archlint.yaml": manifest + "    technology: postgresql\n"})
    edit("archlint.yaml", "postgresql", f"postgresql\n    connections: {{max: {limit}}}")
    assert bool(gate()) == stops


def test_a_limit_that_becomes_unknown_is_not_fixed(gate):
    commit(pools(100))
    write({"main.tf": 'variable "size" {}\n' + SOUND.replace('"db.m6g.large"', "var.size")})
    assert (gate(), fixed(gate)) == ([], [])


@pytest.mark.tier("ci")
@pytest.mark.parametrize("most", [5, 10])
def test_a_higher_maximum_is_no_worse_but_a_lower_count_is(gate, most):
    commit({"web.yaml": server("web", 4), "scaler.yaml": SCALER % most})
    write({"scaler.yaml": SCALER % 40})
    assert gate(*FILES) == []
    write({"web.yaml": server("web", 2)})
    assert codes(gate(*FILES)) == ["OPS093"]


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("name", "stops"), [("carts", False), ("carts[each.key]", False), ("orders", True)])
def test_an_imported_resource_ran_before(gate, name, stops):
    commit({"main.tf": SOUND})
    block = f'import {{\n  to = aws_db_instance.{name}\n  id = "a"\n}}\n'
    write({"carts.tf": DATABASE.replace("orders", "carts") + block})
    assert bool(gate(*FILES)) == stops


def test_an_old_import_block_excuses_no_edit(gate):
    commit({"main.tf": SOUND, "import.tf": 'import {\n  to = aws_db_instance.orders\n  id = "a"\n}\n'})
    write({"main.tf": DATABASE})
    assert "OPS010" in codes(gate(*FILES))


@pytest.mark.tier("ci")
def test_the_copy_of_a_remote_base_is_not_new_but_a_stranger_is(gate):
    remote = "https://git.example/team/base?ref=v1"
    commit({"prod/kustomization.yaml": f"resources:\n- {remote}\n- web.yaml\n", "prod/web.yaml": server("web")})
    edit("prod/kustomization.yaml", remote, "../base")
    write({"base/kustomization.yaml": "resources: [all.yaml]\n", "base/all.yaml": server("search")})
    assert gate(*FILES) == []
    edit("prod/kustomization.yaml", "- web.yaml\n", "- web.yaml\n- billing.yaml\n")
    write({"prod/billing.yaml": server("billing")})
    assert {finding["component"] for finding in gate(*FILES)} == {"billing"}


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("days", "stops"), [(0, False), (7, True)])
def test_the_copy_of_a_remote_module_is_not_new_but_another_input_is(gate, days, stops):
    call = SOUND + 'module "carts" {\n  source = "%s"\n  days = %d\n}\n'
    commit({"main.tf": call % ("git::https://git.example/db.git", days)})
    module = 'variable "days" {}\n' + DATABASE.replace("= 0", "= var.days").replace("orders", "this")
    write({"main.tf": call % ("./modules/db", 0), "modules/db/main.tf": module})
    assert ("OPS010" in codes(gate(*FILES))) == stops


def test_a_root_that_moves_out_of_sight_deletes_nothing(gate):
    web = {"apps/web.yaml": server("web")}
    change(web | {"apps/db/main.tf": SOUND}, web | {"apps/staging/db/main.tf": SOUND})
    assert codes(gate(*FILES)) == ["CHG090"]


POSTGRES = server("web") + "---\n" + server("orders", image="postgres:17\n          args: [sh, -c, 'postgres %s']")


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("name", "text"), [("compose.yaml", COMPOSE), ("all.yaml", POSTGRES)], ids=["compose", "pod"])
@pytest.mark.parametrize(
    ("base", "stops"), [("-c work_mem=${MEMORY}", True), ("-c max_connections=${MOST} -c work_mem=4MB", False)]
)
def test_a_variable_excuses_only_its_own_value(gate, name, text, base, stops):
    commit({name: text % base, "archlint.yaml": POOLS % 40})
    write({name: text % "-c max_connections=10 -c work_mem=8MB"})
    assert ("LAW022" in codes(gate())) == stops


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("siblings", "count", "stops"), [(2, 3, []), (1, 3, ["LIM190"]), (2, 1, ["LAW120"])])
def test_a_new_service_may_lack_a_practice_like_its_siblings(gate, siblings, count, stops):
    commit({f"{name}.yaml": server(name, count) for name in ("web", "api")[:siblings]})
    write({"billing.yaml": server("billing", count), "search.yaml": server("search", count)})
    assert codes(gate(*FILES)) == stops
    assert bool(gate.report["since"]["revealed"]) == (siblings == 2)


def test_an_old_service_may_not_give_up_a_practice(gate):
    limited = server("billing", 3).replace("{requests", "{limits: {memory: 1Gi}, requests")
    commit({"web.yaml": server("web", 3), "api.yaml": server("api", 3), "billing.yaml": limited})
    write({"billing.yaml": server("billing", 3)})
    assert codes(gate(*FILES)) == ["LIM190"]


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("bound", "count", "blocks"), [("", 2, True), ("", 3, False), (", at: 5", 2, False)])
def test_what_is_accepted_without_a_bound_blocks_when_it_gets_worse(gate, bound, count, blocks):
    waiver = f"waivers: [{{check: LAW130, path: services.web, reason: soon, owner: web, until: 2999-01-01{bound}}}]\n"
    commit(replicas(3) | {"archlint.yaml": LIVE + waiver})
    write(replicas(count))
    assert bool(gate("--select", "LAW130")) == blocks


def test_only_the_edit_that_a_finding_follows_from_is_named(gate):
    commit(pools(50))
    write({"web.yaml": server("web", 30).replace("1Gi", "2Gi"), "main.tf": SOUND.replace("14", "21")})
    write({"archlint.yaml": POOLS % 45})
    assert edits_of(gate("--select", "LIM002")) == [("web.yaml", 5, "replicas", "10")]


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("file", "prefix", "stops"), [("carts/moved.tf", "module.db.", False), ("db/moved.tf", "", True)]
)
def test_a_root_that_takes_over_a_state_adds_nothing(gate, file, prefix, stops):
    commit({"orders/main.tf": SOUND})
    write({"carts/main.tf": 'module "db" {\n  source = "../db"\n}\n', "db/main.tf": DATABASE.replace("orders", "this")})
    write({file: f"moved {{\n  from = aws_db_instance.carts\n  to = {prefix}aws_db_instance.this\n}}\n"})
    assert ("OPS010" in codes(gate(*FILES))) == stops


def test_a_new_user_does_not_make_an_old_practice_new(gate):
    inner = server("stock", 3).replace("type: LoadBalancer, ", "")
    commit({"web.yaml": server("web", 3), "api.yaml": server("api", 3), "stock.yaml": inner})
    write({"cart.yaml": server("cart", 3, "cart:1\n          env: [{name: STOCK_URL, value: 'http://stock'}]")})
    assert gate(*FILES, "--select", "LIM190/memory-limit") == []
    assert any("new caller" in finding["suppressed"]["reason"] for finding in gate.report["findings"])


def test_what_is_named_for_another_environment_may_move_there(gate):
    web = {"k8s/web.yaml": server("web")}
    change(web | {"k8s/wiki.yaml": server("wiki-dev")}, web | {"k8s/dev/wiki.yaml": server("wiki-dev")})
    assert gate(*FILES) == []


def test_values_that_get_encrypted_break_no_chart(gate):
    chart = replicas(2) | {"chart/values-prod.yaml": "web: {port: 80}\n"}
    chart["chart/templates/service.yaml"] = chart["chart/templates/service.yaml"].replace(
        "80", "{{ .Values.web.port }}"
    )
    commit(chart)
    Path("chart/values-prod.yaml").unlink()
    write({"chart/prod/values-prod.yaml": "\0GITCRYPT\0"})
    assert [finding["message"] for finding in gate(*FILES) if finding["severity"] == "error"] == []


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("base", "edits"), [("var.zones", []), ("true", [("multi_az", "true")])])
def test_a_finding_on_a_caller_follows_from_a_line_that_states_two_fields(gate, base, edits):
    text = 'variable "zones" {}\n' + CALLER + re.sub(r"multi_az *= true", "multi_az = %s", SOUND)
    change({"main.tf": text % base}, {"main.tf": text % "false"})
    assert [edit[2:] for edit in edits_of(gate(*FILES, "--select", "LAW102"))] == edits


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("base", "head", "blocks"), [("3 : 1", "1 : 1", True), ("3 : 1", "3 : 3", False)])
def test_editing_a_number_behind_an_unknown_condition_reveals_nothing(gate, base, head, blocks):
    service = 'variable "big" {}\nresource "aws_ecs_service" "web" {\n  desired_count = var.big ? COUNTS\n}\n'
    change({"main.tf": service.replace("COUNTS", base)}, {"main.tf": service.replace("COUNTS", head)})
    assert ("LAW120" in codes(gate(*FILES))) == blocks


CHARGE_IN_LOOP = """const stripe = require("stripe")(process.env.KEY);
async function collect(id) {
  for (let attempt = 0; attempt < 3; attempt++) {
    try {
      return await stripe.charges.create({ amount: 5 }, { idempotencyKey: %s });
    } catch (error) {}
  }
}
"""


@pytest.mark.tier("ci")
@pytest.mark.parametrize("base", ["id", "`${id}`", "`pay-${id}`"])
@pytest.mark.parametrize(
    ("head", "expected"), [("`${id}-${attempt}`", ["PRM070"]), ("attempt", ["PRM070"]), ("`charge-${id}`", [])]
)
def test_a_template_string_in_code_is_no_unknown_variable(gate, base, head, expected):
    worker = {
        "compose.yaml": "services:\n  worker: {build: ., restart: always, command: node worker.js}\n",
        "package.json": '{"dependencies": {"stripe": "17.0.0"}}',
    }
    commit(worker | {"worker.js": CHARGE_IN_LOOP % base})
    write({"worker.js": CHARGE_IN_LOOP % head})
    assert codes(gate(*FILES)) == expected
