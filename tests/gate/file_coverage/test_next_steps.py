"""Each cause of "Incomplete" prints a step that ends it, and the gate still blocks what it blocked before."""

from __future__ import annotations

import ast
import json
import re
import shlex
import sys
from pathlib import Path

import pytest
import yaml

from archlint.engine.findings.results import FileVerdict
from tests.support.gate.cited_code import KEY, PAY, paste
from tests.support.gate.cited_code import MANIFEST as CITING_MANIFEST
from tests.support.gate.repository import commit, edit, git, write
from tests.support.gate.running import FILES, codes, not_judged
from tests.support.gate.steps import SINCE, WEB, apply, paste_steps, report_of, verdict_in
from tests.support.paths import ROOT

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

CASES = yaml.safe_load((ROOT / "fixtures/gate/incomplete_causes.yaml").read_text(encoding="utf-8"))
SYSTEMS = yaml.safe_load((ROOT / "fixtures/gate/unread_parts.yaml").read_text(encoding="utf-8"))
MANIFEST = "archlint: 1\nsystem: {name: shop}\n"
BLOG = "archlint: 1\nsystem: {name: blog}\nservices:\n  pages: {replicas: 3}\n"
JOB = 'resource "aws_glue_job" "etl" {}\n'
DATABASE = 'resource "aws_db_instance" "orders" {\n  engine = "postgres"\n  multi_az = true\n}\n'
PLUGIN = '''\
from archlint.plugin import WARNING, Datastore, Finding, Iterator, check

@check("STP001", "never-fires", severity=WARNING)
def never_fires(store: Datastore) -> Iterator[Finding]:
    """A datastore breaks the policy."""
    yield from ()
'''
TESTED_CAUSES = {case["cause"] for case in CASES.values()}


def follows(cause: str):
    """Mark a test as the case for a cause."""
    TESTED_CAUSES.add(cause)
    return pytest.mark.parametrize("cause", [cause])


@pytest.fixture
def incomplete(archlint, cause):
    """Return a function that runs the gate, asserts that `cause` makes it "Incomplete", and returns the report."""
    callers = set()

    def record_callers(code, offset, called, first_argument):
        if called is not FileVerdict:
            return sys.monitoring.DISABLE
        callers.update(f"{Path(code.co_filename).stem}.{name}" for name in code.co_qualname.split("."))
        return None

    def run(*options: str, step: str = "") -> str:
        report = report_of(archlint, *SINCE, *options)
        assert verdict_in(report) == "Incomplete", report
        assert cause in callers
        assert step.lower() in report.lower()
        return report

    # A struct has no `__init__` to wrap.
    tool = sys.monitoring.PROFILER_ID
    sys.monitoring.use_tool_id(tool, "callers")
    sys.monitoring.register_callback(tool, sys.monitoring.events.CALL, record_callers)
    sys.monitoring.set_events(tool, sys.monitoring.events.CALL)
    yield run
    sys.monitoring.free_tool_id(tool)


@pytest.fixture
def assert_passes(archlint):
    def run(*options: str) -> None:
        report = report_of(archlint, *options)
        assert verdict_in(report) == "Passed", report

    return run


def causes_in(path: Path):
    """Yield the functions of a module that create a "not-judged" verdict."""
    text = path.read_text(encoding="utf-8")
    for function in ast.walk(ast.parse(text)) if "not-judged" in text else ():
        for call in ast.walk(function) if isinstance(function, ast.FunctionDef) else ():
            # A report also uses the status as the code in a fingerprint, which creates no verdict.
            if not isinstance(call, ast.Call) or ast.unparse(call.func) == "fingerprint":
                continue
            arguments = (*call.args, *(keyword.value for keyword in call.keywords))
            if any(isinstance(node, ast.Constant) and node.value == "not-judged" for node in arguments):
                yield f"{path.stem}.{function.name}"


def test_every_cause_has_a_case():
    assert {cause for path in (ROOT / "archlint").rglob("*.py") for cause in causes_in(path)} == TESTED_CAUSES


@pytest.mark.parametrize(
    ("cause", "case"), [pytest.param(case["cause"], case, id=name) for name, case in CASES.items()]
)
def test_the_printed_step_ends_it(incomplete, assert_passes, gate, case):
    options = case.get("options", FILES)
    write({"k8s/web.yaml": WEB})
    apply(case.get("prepare", {}))
    commit(case.get("files", {}))
    apply(case["change"])
    report = incomplete(*options, step=case.get("step", ""))
    apply(case.get("do", {}))
    added = case.get("add", ()) if "step" in case else paste_steps(report, next(iter(case["change"])))
    assert_passes(*SINCE, *options, *added)
    if options and "prepare" not in case:
        edit("k8s/web.yaml", "replicas: 3", "replicas: 1")
        assert "k8s/web.yaml" in {finding["file"] for finding in gate(*options, *added)}


@pytest.mark.tier("ci", one_in=8)
@pytest.mark.parametrize(("name", "title"), [(name, title) for name in SYSTEMS for title in SYSTEMS[name]["harmful"]])
def test_the_step_for_each_skipped_edit_ends_it_and_keeps_the_findings(gate, name, title):
    change = SYSTEMS[name]["harmful"][title]
    commit(SYSTEMS[name]["files"])
    edit(*change)
    blocking = codes(gate(*FILES))
    added = paste_steps("\n".join(file["advice"] for file in gate.report["since"]["files"]), change[0])
    assert codes(gate(*FILES, *added)) == blocking
    assert not_judged(gate.report) == []


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("name", [*SYSTEMS, *(name for name in CASES if name.startswith(("unsupported", "remote")))])
def test_the_step_of_an_audit_ends_it_and_keeps_the_findings(archlint, name):
    commit(SYSTEMS[name]["files"] if name in SYSTEMS else {"k8s/web.yaml": WEB, **CASES[name]["change"]})
    before = report_of(archlint, *FILES)
    paste_steps(before)
    after = report_of(archlint, *FILES)
    assert verdict_in(after) != "Incomplete"
    assert re.findall(r"(?m)^\S+:\d+:.*", after) == re.findall(r"(?m)^\S+:\d+:.*", before)


@pytest.mark.parametrize("form", ["text", "full", "markdown"])
@pytest.mark.parametrize("since", [(), SINCE])
def test_each_report_prints_the_line_with_the_existing_patterns(archlint, form, since):
    commit({"archlint.yaml": MANIFEST + "from: auto\n", "k8s/web.yaml": WEB, "archlint.toml": 'exclude = ["old/"]\n'})
    write({"main.tf": JOB})
    assert '`exclude = ["old/", "./main.tf#aws_glue_job.etl"]`' in report_of(archlint, *since, "--format", form)


def test_the_line_names_only_that_part(archlint, gate):
    commit({"main.tf": JOB + DATABASE})
    paste_steps(report_of(archlint, *FILES))
    write({"main.tf": JOB + JOB.replace("etl", "report") + DATABASE.replace("true", "false")})
    assert gate(*FILES)
    assert not_judged(gate.report) == ["main.tf"]


SERVICES = "services:\n  mail: {image: 'shop/mail:1', restart: always}\n"
ARGO = "---\napiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: NAME}\n"
ISTIO = "---\napiVersion: networking.istio.io/v1\nkind: DestinationRule\nmetadata: {name: NAME}\n"
PARTS_WITH_ONE_NAME = {
    "compose-file": ("compose.prod.yaml", SERVICES + "include:\n", "  - https://example.org/NAME.git#NAME1\n"),
    "remote-base": ("k8s/kustomization.yaml", "resources:\n- web.yaml\n", "- https://example.org/NAME/k8s?ref=NAME1\n"),
    "argo-cd-application": ("apps.yaml", "", ARGO + "spec: {source: {repoURL: 'https://example.org', path: NAME1}}\n"),
    "unread-lines": ("k8s/mesh.yaml", "", ISTIO + "spec: {host: web, workloadSelector: {matchLabels: {a: NAME1}}}\n"),
}


@pytest.mark.parametrize("name", PARTS_WITH_ONE_NAME)
def test_the_line_tells_apart_parts_with_one_name_and_the_name_alone_matches_all(archlint, gate, name):
    file, head, part = PARTS_WITH_ONE_NAME[name]
    others = {} if name == "compose-file" else {"k8s/web.yaml": WEB}
    commit({**others, file: head + part.replace("NAME", "stock") + part.replace("NAME", "billing")})
    edit(file, "stock1", "stock2")
    paste_steps(report_of(archlint, *SINCE, *FILES))
    edit(file, "stock2", "stock3")
    gate(*FILES)
    assert not_judged(gate.report) == []
    edit(file, "billing1", "billing2")
    gate(*FILES)
    assert not_judged(gate.report) == [file]
    gate(*FILES, "--exclude", f"{file}#{name}")
    assert not_judged(gate.report) == []
    gate(*FILES, "--exclude", f"{file}#*", "--exclude", f"!{file}#{name}")
    assert not_judged(gate.report) == [file]


def test_the_line_has_no_credentials(archlint):
    url = "https://anna:hunter2@example.org/stock/v1.2.3/all.yaml?token=hunter2"
    commit({"k8s/web.yaml": WEB, "k8s/kustomization.yaml": f"resources: [web.yaml, '{url}']\n"})
    assert '#remote-base:stock-all.yaml"' in report_of(archlint, *FILES)


def test_a_change_cannot_exclude_its_own_part(archlint):
    commit({"k8s/web.yaml": WEB})
    write({"main.tf": JOB, "archlint.toml": 'exclude = ["main.tf#*"]\n'})
    report = report_of(archlint, *SINCE, *FILES)
    assert verdict_in(report) == "Incomplete"
    assert "once this change is merged" in report


def test_a_pattern_for_files_matches_no_part_and_the_step_extends_the_option(archlint, assert_passes):
    commit({"k8s/web.yaml": WEB, "main.tf": JOB})
    options = (*FILES, "--exclude", "*.etl")
    (added,) = re.findall(r"add `(--exclude .*?)` to the command", report_of(archlint, *options))
    assert_passes(*options, *shlex.split(added))


@follows("open_questions._verdict")
def test_an_open_question(archlint, incomplete, assert_passes):
    manifest = MANIFEST + "flows:\n  buy: {entry: web, slo: 99.9%}\nservices:\n  tax: {}\n  web:\n    replicas: 3\n"
    commit({"archlint.yaml": manifest})
    write({"archlint.yaml": manifest + "    calls: [{to: tax, access: read, timeout: 1s}]\n"})
    paste(re.findall(r"`(services\.tax\.replicas: \d+)`", incomplete(step="`archlint check --fix`")))
    archlint("check", "--fix")
    assert_passes(*SINCE)


@follows("unused_files._verdict_on_other_environment")
def test_a_duplicate_overlay(incomplete, assert_passes):
    overlay = {"web.yaml": WEB, "kustomization.yaml": "resources: [web.yaml]\n"}
    commit({f"{folder}/{name}": text for folder in ("east", "west") for name, text in overlay.items()})
    edit("west/web.yaml", "replicas: 3", "replicas: 4")
    incomplete(*FILES, "--env", "staging", step="`--from auto west`")
    assert_passes(*SINCE, "--from", "auto", "west")


@follows("guessed_roles.unchecked")
def test_a_file_skipped_by_inference(incomplete, assert_passes):
    stack = "services:\n  mail:\n    image: shop/mail:1\n    deploy: {replicas: 3}\n"
    commit({"k8s/web.yaml": WEB, "mail/compose.yaml": stack})
    edit("mail/compose.yaml", "3", "2")
    role = re.findall(r'`("\S+" = "\w+")`', incomplete(*FILES, step="`[roles]`"))[0]
    commit({"archlint.toml": f"[roles]\n{role}\n"})
    edit("mail/compose.yaml", "2", "5")
    assert_passes(*SINCE, *FILES)


@follows("guessed_roles.verdicts_on_doubted_findings")
@pytest.mark.parametrize("step", ["role", "comments"])
def test_a_new_risk_in_an_uncertain_file(incomplete, assert_passes, step):
    commit({"k8s/web.yaml": WEB})
    lines = WEB.replace("web", "quiz").replace("replicas: 3", "replicas: 1").splitlines(keepends=True)
    write({"kafka-dev/app.yaml": "".join(lines)})
    report = incomplete(*FILES)
    if step == "role":
        role = re.findall(r'`("\S+" = "unused")`', report)[0]
        commit({"archlint.toml": f"[roles]\n{role}\n"})
        edit("kafka-dev/app.yaml", "replicas: 1", "replicas: 0")
    else:
        for comment, line in re.findall(r"`(# archlint[^`]*)` above kafka-dev/app.yaml:(\d+)", report):
            lines[int(line) - 1] = comment.replace("REASON", "it is for developers\n") + lines[int(line) - 1]
        write({"kafka-dev/app.yaml": "".join(lines)})
    assert_passes(*SINCE, *FILES, "--allow-new-ignores")


@follows("guessed_roles.unchecked_part")
def test_a_resource_that_only_its_name_leaves_out(incomplete, gate):
    tagged = DATABASE.replace("  engine", '  tags = { env = "production" }\n  engine')
    commit({"main.tf": tagged.replace("orders", "staging_db") + DATABASE.replace("orders", "prod_db")})
    weaken = ("main.tf", "true\n}\nresource", "false\n}\nresource")
    edit(*weaken)
    role = re.findall(r'`("\S+" = "deploys")`', incomplete(*FILES))[0]
    git("checkout", "main.tf")
    commit({"archlint.toml": f"[roles]\n{role}\n"})
    edit(*weaken)
    assert gate(*FILES)


@follows("set_edits.unapplied_options")
def test_an_option_that_reaches_no_release(incomplete, assert_passes):
    commit({"k8s/web.yaml": WEB, "deploy.sh": 'ARGS="--set replicaCount=4"\nhelm upgrade web "$CHART" $ARGS\n'})
    edit("deploy.sh", "=4", "=1")
    paste_steps(incomplete(*FILES, step="deploy.sh#unread-lines:replicaCount"))
    assert_passes(*SINCE, *FILES)


@follows("base_files.verdicts_on_orphans")
def test_a_part_that_production_no_longer_includes(incomplete, assert_passes):
    include = "include: [quiz/compose.prod.yaml]\n"
    commit({"compose.prod.yaml": include + SERVICES, "quiz/compose.prod.yaml": SERVICES.replace("mail", "quiz")})
    edit("compose.prod.yaml", include, "")
    incomplete(*FILES, step="delete its files too")
    git("rm", "quiz/compose.prod.yaml")
    assert_passes(*SINCE, *FILES)


@follows("base_files.verdicts_with_base_files")
def test_a_new_file_that_overrides_a_weakening(incomplete, assert_passes):
    commit({"main.tf": DATABASE.replace("true", "var.standby"), "terraform.tfvars": "standby = true\n"})
    write({"terraform.tfvars": "standby = false\n", "prod.tfvars": "standby = true\n"})
    incomplete(*FILES, step="merge the new files first")
    git("add", "prod.tfvars")
    git("commit", "-m", "Add production's variables", "prod.tfvars")
    assert_passes(*SINCE, *FILES)


@follows("sibling_environments.verdict_among_siblings")
def test_an_environment_that_may_be_production(incomplete, assert_passes):
    variables = {f"{name}.tfvars": "standby = true\n" for name in ("prod", "acme")}
    commit({"main.tf": DATABASE.replace("true", "var.standby"), **variables})
    edit("acme.tfvars", "true", "false")
    role = re.findall(r'`("\S+" = "[\w-]+")`', incomplete(*FILES, step="`[roles]`"))[0]
    commit({"archlint.toml": f"[roles]\n{role}\n"})
    edit("acme.tfvars", "false", "true")
    assert_passes(*SINCE, *FILES)


@follows("unchecked_files._first_files")
@pytest.mark.parametrize("options", [(), ("--allow-new-ignores",)])
def test_a_first_commit(archlint, incomplete, assert_passes, options):
    write({"k8s/web.yaml": WEB.replace("replicas: 3", "replicas: 1")})
    incomplete(*FILES, *options, step="without `--new-since`, and fix or suppress")
    while found := re.search(r"(?m)^k8s/web.yaml:(\d+):\d+: (?:warning|error):? (\w+)", report_of(archlint, *FILES)):
        lines = Path("k8s/web.yaml").read_text(encoding="utf-8").splitlines(keepends=True)
        comment = f"# archlint: ignore[{found[2]}] it is an internal tool\n"
        assert comment not in lines
        lines.insert(int(found[1]) - 1, comment)
        write({"k8s/web.yaml": "".join(lines)})
    assert_passes(*SINCE, *FILES, *options)


LIVE = MANIFEST + "from: {kubernetes: k8s}\nflows:\n  buy: {entry: web, slo: 99.9%}\n"


@pytest.mark.parametrize(("right", "wrong"), [("k8s", "missing"), ("entry: web", "entry: shop")])
def test_the_repair_of_a_live_manifest_is_compared(archlint, assert_passes, gate, right, wrong):
    commit({"k8s/web.yaml": WEB, "archlint.yaml": LIVE.replace(right, wrong)})
    write({"archlint.yaml": LIVE})
    assert_passes(*SINCE)
    edit("k8s/web.yaml", "replicas: 3", "replicas: 1")
    assert "LAW120" in codes(gate())
    edit("archlint.yaml", "99.9%", "99.5%")
    assert "from 99.9% to 99.5%" in report_of(archlint, *SINCE)


@follows("unchecked_files._without_base_system")
def test_a_repair_that_needs_new_files(incomplete, assert_passes):
    commit({"k8s/web.yaml": WEB, "archlint.yaml": LIVE.replace("k8s", "missing")})
    change = {"archlint.yaml": LIVE.replace("k8s", "deploy"), "k8s/web.yaml": None, "deploy/web.yaml": WEB}
    apply(change)
    incomplete(step="merge a repair that only edits this manifest first")
    apply({"archlint.yaml": LIVE, "k8s/web.yaml": WEB, "deploy/web.yaml": None})
    assert_passes(*SINCE)
    commit({})
    apply(change)
    assert_passes(*SINCE)


@pytest.mark.needs("sh")
@follows("missing_history._unchecked_verdict")
def test_a_file_under_a_git_filter(archlint, incomplete, assert_passes, gate):
    git("config", "filter.turn.clean", "tr a-z n-za-m")
    commit({"k8s/web.yaml": WEB, ".gitattributes": "*.tf filter=turn\n", "main.tf": DATABASE, "a.tf": "locals {}\n"})
    edit("main.tf", "true", "false")
    audit = report_of(archlint, *FILES)
    paste_steps(incomplete(*FILES, step="main.tf#no-base-version"))
    assert_passes(*SINCE, *FILES)
    assert report_of(archlint, *FILES) == audit
    edit("k8s/web.yaml", "replicas: 3", "replicas: 1")
    edit("a.tf", "{}", "{ days = 7 }")
    assert gate(*FILES)
    assert not_judged(gate.report) == ["a.tf"]


@follows("missing_history._unchecked_verdict")
def test_an_ignored_file(incomplete, assert_passes):
    commit({"k8s/web.yaml": WEB, "k8s/kustomization.yaml": "resources: [web.yaml]\n", ".gitignore": "web.yaml\n"})
    incomplete(*FILES, step="commit it")
    commit({".gitignore": ""})
    assert_passes(*SINCE, *FILES)


@follows("unchecked_files.moved_submodule_verdict")
def test_a_submodule(incomplete, assert_passes):
    commit({"README.md": "Shop\n"})
    git("-c", "protocol.file.allow=always", "submodule", "add", str(Path.cwd()), "deploy")
    commit({"archlint.yaml": MANIFEST + "services: {web: {}}\n"})
    git("-C", "deploy", "commit", "--allow-empty", "-m", "next")
    commit({})
    git("submodule", "deinit", "deploy")
    incomplete("--new-since", "HEAD^", step="`git submodule update --init`")
    git("submodule", "update", "--init")
    assert_passes("--new-since", "HEAD^")


def enter_clone(monkeypatch, *options: str) -> None:
    git("config", "uploadpack.allowFilter", "true")
    git("clone", *options, Path.cwd().as_uri(), "../clone")
    monkeypatch.chdir("../clone")


@follows("partial_clones.account_for_partial_clone")
def test_a_partial_clone(incomplete, assert_passes, monkeypatch):
    commit({"k8s/web.yaml": WEB, "modules/db/main.tf": DATABASE, "archlint.yaml": MANIFEST + "from: auto\n"})
    commit({"prod/main.tf": 'module "db" { source = "../modules/db" }\n', "modules/new/main.tf": "locals {}\n"})
    enter_clone(monkeypatch, "--filter=blob:none", "--sparse")
    git("sparse-checkout", "set", "modules/new")
    edit("modules/new/main.tf", "{}", "{ days = 7 }")
    incomplete(step="`git sparse-checkout add`")
    git("sparse-checkout", "add", "k8s", "prod", "modules")
    assert_passes(*SINCE)


@follows("origins.report_unchecked_citations")
def test_a_citation_in_a_shallow_clone(incomplete, assert_passes, monkeypatch):
    web = "services:\n  web:\n    replicas: 3\n    origins: {replicas: 'read web.toml:1'}\n"
    commit({"archlint.yaml": MANIFEST + web, "web.toml": "replicas = 3\n\n\ncolour = 1\n"})
    commit({"README.md": "Shop\n"})
    enter_clone(monkeypatch, "--depth=1")
    edit("web.toml", "colour = 1", "colour = 2")
    incomplete(step="git fetch --unshallow")
    git("fetch", "--unshallow")
    assert_passes(*SINCE)


@follows("added_loads._unchecked_verdict")
def test_load_that_is_not_followed(incomplete, assert_passes):
    services = {"web": {"calls": [{"to": "s1", "per_request": 1}]}}
    for number in range(1, 12):
        calls = [{"to": f"s{number + 1}"}] if number < 11 else []
        origins = {"load.peak": "measured 2026-12-01 over 28d"}
        services[f"s{number}"] = {"load": {"peak": "100/s"}, "origins": origins, "calls": calls}
    manifest = yaml.safe_load(MANIFEST) | {"flows": {"buy": {"entry": "web", "peak": "100/s"}}, "services": services}
    commit({"archlint.yaml": json.dumps(manifest, indent=1)})
    services["web"]["calls"][0]["per_request"] = 2
    write({"archlint.yaml": json.dumps(manifest, indent=1)})
    incomplete(step="raise `services.s11.load.peak`")
    services["s11"]["load"]["peak"] = "200/s"
    write({"archlint.yaml": json.dumps(manifest, indent=1)})
    assert_passes(*SINCE)


@follows("broken_manifests.unchecked_citations")
def test_code_that_a_broken_manifest_cites(incomplete, gate):
    commit({"archlint.yaml": f"{CITING_MANIFEST}<<<<<<< HEAD\n", "pay.py": PAY, "blog/archlint.yaml": BLOG})
    edit("pay.py", KEY, "")
    incomplete(step="archlint check --isolated archlint.yaml")
    write({"archlint.yaml": CITING_MANIFEST})
    assert codes(gate()) == ["CHG010"]


@follows("configuration_changes.configuration_change")
def test_a_dropped_plugin(incomplete, assert_passes, monkeypatch):
    commit(
        {"archlint.yaml": MANIFEST + "services: {web: {}}\n", "archlint.toml": 'require-plugins = ["step-policy"]\n'}
    )
    write({"archlint.toml": ""})
    incomplete(step="install the plugin")
    write(
        {
            "../site/step_policy.py": PLUGIN,
            "../site/step_policy-1.dist-info/METADATA": "Name: step-policy\nVersion: 1\n",
            "../site/step_policy-1.dist-info/entry_points.txt": "[archlint.checks]\nstep = step_policy\n",
        }
    )
    monkeypatch.syspath_prepend(Path("../site").resolve())
    assert_passes(*SINCE)
