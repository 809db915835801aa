"""CHG011 blocks the same writes with any manifest or none, and keeps the applications of a monorepo apart."""

import json
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.gate.one_service import blocked, gate_report
from tests.support.gate.repository import below, commit, edit, git, write
from tests.support.gate.running import blocking_findings
from tests.support.gate.suppressions import ALLOW, paste

pytestmark = [pytest.mark.usefixtures("repository"), pytest.mark.tier("ci")]

GATE = ("HEAD", ALLOW)
ONCE = "import stripe\n\n\n@app.task\ndef collect(fee):\n    stripe.Charge.create(amount=fee.cents)\n"
RETRIED = ONCE.replace("@app.task", "@app.task(autoretry_for=(Exception,))")
KEYED = RETRIED.replace("cents)", "cents, idempotency_key=fee.id)")
GUARD = "    if not fee.can_charge():\n        return\n    fee.status = 'busy'\n    fee.save()\n"
DOUBTFUL = RETRIED.replace("    stripe.", f"{GUARD}    stripe.")
RETRY_ALL = 'app.conf.task_annotations = {"*": {"autoretry_for": (Exception,)}}\n'
PLAIN = "archlint: 1\nsystem: {name: shop}\nservices:\n  web: {timeout: 30s}\n"
CITING = PLAIN.replace("30s}", "30s, origins: {timeout: 'read limits.rb:1'}}")
LIVE = "archlint: 1\nsystem: {name: shop}\nfrom: auto\n"
WORKER = {
    "compose.yaml": "services: {worker: {build: ., command: celery -A app worker, restart: always}}\n",
    "Dockerfile": "FROM python:3.13\nCOPY . .\n",
    "requirements.txt": "celery==5.4.0\nstripe==11.0\n",
    "app.py": "from celery import Celery\napp = Celery('shop')\n",
}
SETUPS = {
    "nothing": ({}, "CHG011"),
    "plain": ({"archlint.yaml": PLAIN}, "CHG011"),
    "from none": ({"archlint.yaml": f"{PLAIN}from: none\n"}, "CHG011"),
    "cites another language": ({"archlint.yaml": CITING, "limits.rb": "TIMEOUT = 30\n"}, "CHG011"),
    "another team's manifest": ({"mail/archlint.yaml": PLAIN}, "CHG011"),
    "two manifests": ({"archlint.yaml": PLAIN, "pay/archlint.yaml": PLAIN.replace("shop", "pay")}, "CHG011"),
    "deployment files": (WORKER, "PRM072"),
    "plain beside deployment files": (WORKER | {"archlint.yaml": PLAIN}, "PRM072"),
    "live": (WORKER | {"archlint.yaml": LIVE}, "PRM072"),
}


@pytest.mark.parametrize(("files", "code"), SETUPS.values(), ids=SETUPS)
def test_a_retried_payment_is_one_block_that_one_comment_ends(archlint, files, code):
    commit(files | {"pay/fees.py": ONCE})
    write({"pay/fees.py": KEYED})
    assert blocked(archlint, *GATE) == []
    write({"pay/fees.py": RETRIED})
    assert blocked(archlint, *GATE) == [(code, "pay/fees.py")]
    for output in ("text", "full", "concise", "markdown", "github", "sarif"):
        assert archlint("gate", *GATE, "--format", output).code == 1
    paste(blocking_findings(gate_report(archlint, *GATE)[1]))
    assert blocked(archlint, *GATE) == []
    assert len(blocked(archlint, "HEAD")) == 1  # a fork can't accept it


@pytest.mark.parametrize("setup", ["nothing", "deployment files", "plain beside deployment files", "live"])
@pytest.mark.parametrize(
    "head",
    [
        pytest.param({"fees.py": RETRIED.replace("collect", "take")}, id="renamed"),
        pytest.param({"fees.py": "", "jobs.py": RETRIED}, id="moved"),
        pytest.param({"fees.py": "", "jobs.py": RETRIED.replace("collect", "take")}, id="moved and renamed"),
        pytest.param({"fees.py": RETRIED.replace("cents", "total")}, id="edited"),
        pytest.param({"fees.py": RETRIED.replace("cents)", "cents, idempotency_key=uuid4())")}, id="failed repair"),
    ],
)
def test_an_existing_risk_blocks_nothing(archlint, setup, head):
    commit(SETUPS[setup][0] | {"fees.py": RETRIED})
    write(head)
    assert blocked(archlint, *GATE) == []


@pytest.mark.parametrize("setup", ["nothing", "deployment files", "plain beside deployment files", "live"])
def test_accepting_one_payment_hides_no_other(archlint, setup):
    commit(SETUPS[setup][0] | {"fees.py": ONCE})
    write({"fees.py": RETRIED})
    paste(blocking_findings(gate_report(archlint, *GATE)[1]))
    commit({})
    write({"tips.py": RETRIED.replace("collect", "tip")})
    assert [file for _, file in blocked(archlint, *GATE)] == ["tips.py"]


@pytest.mark.parametrize("setup", ["plain", "live"])
def test_deleting_the_last_manifest_hides_no_payment(archlint, setup):
    commit(SETUPS[setup][0] | {"fees.py": ONCE})
    git("rm", "archlint.yaml")
    write({"fees.py": RETRIED})
    assert "fees.py" in [file for _, file in blocked(archlint, *GATE)]


def test_a_queue_retries_a_worker_in_another_package(archlint):
    queue = "import { Queue } from 'bullmq';\nnew Queue('fees').add('collect', {}, { attempts: 1 });\n"
    worker = (
        "import { Worker } from 'bullmq';\nimport Stripe from 'stripe';\nconst stripe = new Stripe('key');\n"
        "new Worker('fees', async (job) => {\n  await stripe.charges.create({ amount: job.data.cents });\n});\n"
    )
    commit({"api/package.json": "{}", "api/queue.js": queue, "worker/package.json": "{}", "worker/fees.js": worker})
    write({"api/queue.js": queue.replace("attempts: 1", "attempts: 5")})
    assert blocked(archlint, *GATE) == [("CHG011", "worker/fees.js")]


def test_a_repaired_job_does_not_cover_a_new_one(archlint):
    commit(WORKER | {"fees.py": RETRIED})
    write({"fees.py": KEYED, "tips.py": RETRIED.replace("collect", "tip").replace("cents", "tip")})
    assert [file for _, file in blocked(archlint, *GATE)] == ["tips.py"]


def test_the_importer_only_replaces_the_block_if_its_finding_can_block(archlint):
    commit(WORKER | {"fees.py": ONCE})
    write({"fees.py": RETRIED})
    assert blocked(archlint, *GATE, "--block", "CHG") == [("CHG011", "fees.py")]


@pytest.mark.parametrize(
    ("files", "options", "severity"),
    [
        ({}, ("--from", "auto", "."), "warning"),
        ({"archlint.yaml": LIVE}, (), "warning"),
        ({"archlint.yaml": LIVE + "externals: {stripe: {duplicates: harmless}}\n"}, (), None),
    ],
)
def test_an_audit_warns_of_a_retried_payment(archlint, files, options, severity):
    write(WORKER | files | {"fees.py": RETRIED})
    findings = blocking_findings(json.loads(archlint("check", *options, "--format", "json").out))
    assert next((finding["severity"] for finding in findings if finding["code"] == "PRM072"), None) == severity


@pytest.mark.parametrize("setup", ["nothing", "plain", "cites another language"])
def test_a_doubtful_write_needs_a_review_until_a_comment_accepts_it(archlint, setup):
    def notes(*options: str) -> list[tuple[str, int]]:
        code, report = gate_report(archlint, *options)
        assert code == 0
        return [(note["file"], note["line"]) for note in report["since"]["code"] if note["needs_review"]]

    commit(SETUPS[setup][0] | {"fees.py": ONCE})
    write({"fees.py": DOUBTFUL})
    assert notes(*GATE) == [("fees.py", 10)]
    edit("fees.py", "    stripe.", "    # archlint: ignore[CHG011] REASON\n    stripe.")
    assert notes(*GATE) == [("fees.py", 11)]
    edit("fees.py", "REASON", "`can_charge` is false once it is busy")
    assert notes(*GATE) == []
    assert notes("HEAD") == [("fees.py", 11)]


JAVA = """package com.example.docs;
import com.stripe.model.Charge;
class Fees {
  void collect(Map<String, Object> fee) {
    for (int attempt = 0; attempt < 3; attempt++) {
      try {
        Charge.create(fee);
        return;
      } catch (Exception error) {
        pause();
      }
    }
  }
}
"""
SERVER_ACTION = """import Stripe from 'stripe';
import pRetry from 'p-retry';
const stripe = new Stripe(process.env.KEY);
export const payOut = (amount) => pRetry(() => stripe.payouts.create({ amount }));
"""


@pytest.mark.parametrize(
    ("path", "code", "is_blocked"),
    [
        ("src/main/java/com/example/docs/Fees.java", JAVA, True),
        ("src/test/java/com/example/docs/Fees.java", JAVA, False),
        ("examples/src/main/java/com/shop/Fees.java", JAVA, False),
        ("app/dashboard/actions.tsx", SERVER_ACTION, True),
        ("app/dashboard/actions.test.tsx", SERVER_ACTION, False),
        ("vendor/fees.py", RETRIED, False),
        ("example/fees.py", RETRIED, False),
        ("old/fees.py", RETRIED, False),
    ],
)
def test_only_production_code_counts(archlint, path, code, is_blocked):
    commit({"archlint.toml": 'exclude = ["old"]\n'})
    write({path: code})
    assert blocked(archlint, *GATE) == [("CHG011", path)] * is_blocked


@pytest.mark.parametrize(("folder", "cites", "is_blocked"), [("pay", 0, 0), ("pay", 1, 1), ("example", 1, 1)])
def test_a_citation_adds_code_outside_the_given_folder(archlint, folder, cites, is_blocked):
    manifest = CITING.replace("limits.rb", f"{folder}/limits.py") if cites else PLAIN
    commit({"design/archlint.yaml": manifest, f"{folder}/limits.py": "TIMEOUT = 30\n"})
    write({f"{folder}/fees.py": RETRIED})
    assert blocked(archlint, *GATE, "design") == [("CHG011", f"{folder}/fees.py")] * is_blocked


def test_the_nearest_manifest_has_the_configuration(archlint):
    commit({"mail/archlint.yaml": PLAIN, "mail/archlint.toml": 'ignore = ["CHG011"]\n'})
    write({"mail/fees.py": RETRIED, "pay/fees.py": RETRIED})
    assert blocked(archlint, *GATE) == [("CHG011", "pay/fees.py")]
    git("clean", "-fd")
    commit({"archlint.toml": 'ignore = ["CHG011"]\n'})
    write({"pay/fees.py": RETRIED})
    assert blocked(archlint, *GATE) == []


@pytest.mark.parametrize(("needs", "is_blocked"), [("", False), ("-e ../pay\n", True), ("paypal\n", False)])
@pytest.mark.parametrize("manifests", [{}, {"archlint.yaml": PLAIN}, {"pay/archlint.yaml": PLAIN}])
def test_retry_settings_only_apply_to_an_application_and_its_libraries(archlint, needs, is_blocked, manifests):
    pay = below("pay", {"requirements.txt": "stripe\n", "fees.py": ONCE})
    commit(manifests | pay | below("mail", {"requirements.txt": f"celery\n{needs}", "app.py": "app = 1\n"}))
    write({"mail/settings.py": RETRY_ALL})
    assert blocked(archlint, *GATE) == [("CHG011", "pay/fees.py")] * is_blocked


SIDEKIQ = "class PayJob\n  include Sidekiq::Job\n  def perform(cents)\n    {}\n  end\nend\n"
TRANSFER = "Stripe::Transfer.create(amount: cents)"


def test_a_worker_file_that_enables_retries_blocks_only_its_application(archlint):
    application = {"Gemfile": "", "pay_job.rb": SIDEKIQ.format(TRANSFER), "config/sidekiq.yml": ":max_retries: 0\n"}
    commit(below("pay", application) | below("tips", application) | {"archlint.yaml": PLAIN})
    write({"pay/config/sidekiq.yml": ":max_retries: 5\n"})
    assert blocked(archlint, *GATE) == [("CHG011", "pay/pay_job.rb")]
    assert archlint("gate", *GATE).code == 1


def test_a_handler_between_the_job_and_the_payment_counts(archlint):
    billing = "class Billing\n  def self.close(cents)\n    Cards.debit(cents)\n  rescue => error\n    nil\n  end\nend\n"
    cards = f"class Cards\n  def self.debit(cents)\n    {TRANSFER}\n  end\nend\n"
    commit({"pay_job.rb": SIDEKIQ.format("Billing.close(cents)"), "billing.rb": billing, "cards.rb": cards})
    edit("billing.rb", "nil", "raise")
    assert blocked(archlint, *GATE) == [("CHG011", "cards.rb")]


def test_a_call_between_the_job_and_a_model_that_pays_counts(archlint):
    card = f"class Card\n  def debit(cents)\n    {TRANSFER}\n  end\n\n  def self.settle(cents)\n    new.debit(cents)\n"
    billing = "class Billing\n  def self.close(cents)\n    Card.count\n  end\nend\n"
    commit({"pay_job.rb": SIDEKIQ.format("Billing.close(cents)"), "billing.rb": billing})
    commit({"card.rb": f"{card}  end\nend\n"})
    edit("billing.rb", "Card.count", "Card.settle(cents)")
    assert blocked(archlint, *GATE) == [("CHG011", "card.rb")]


def test_moving_an_application_blocks_nothing(archlint):
    commit(below("pay", {"requirements.txt": "", "fees.py": RETRIED}) | below("mail", {"setup.py": "", "app.py": "a"}))
    Path("pay").rename("billing")
    assert blocked(archlint, *GATE) == []


VIEWS = "from shop.tasks import collect\n\n\ndef pay(fee):\n    collect.delay(fee)\n\n\ndef about():\n    return 1\n"
PAYING = {"shop/tasks.py": ONCE, "shop/views.py": VIEWS}


def modules_of_gate() -> list[str]:
    script = "import sys\nfrom archlint.cli.main import main\n"
    script += f"print(main(['gate', *{GATE}]), *sys.modules, file=sys.stderr)"
    run = subprocess.run([sys.executable, "-c", script], capture_output=True, text=True, check=True)
    code, *modules = run.stderr.splitlines()[-1].split()
    assert code == "0"
    return modules


@pytest.mark.parametrize(
    ("base", "head", "unused"),
    [
        pytest.param(PAYING, {"shop/views.py": VIEWS.replace("1", "2")}, "tree_sitter", id="neighbour"),
        pytest.param(PAYING, {"shop/dates.py": "WEEK = 7\n"}, "archlint.source_code.citations.change", id="other code"),
        pytest.param({"jobs.py": "@app.task\ndef a(): ...\n"}, {"settings.py": RETRY_ALL}, "tree_sitter", id="no SDK"),
        pytest.param(
            PAYING, {"probe.yaml": "retries: 3\n"}, "archlint.source_code.citations.retry_search", id="other settings"
        ),
        pytest.param(PAYING, {"README.md": "# Shop\n"}, "archlint.source_code.citations", id="no code"),
    ],
)
def test_an_ordinary_edit_loads_no_parser(base, head, unused):
    commit(base | {"archlint.yaml": PLAIN})
    write(head)
    assert {unused, "tree_sitter"}.isdisjoint(modules_of_gate())


def test_an_edit_of_a_payment_loads_the_parser():
    commit(PAYING | {"archlint.yaml": PLAIN})
    write({"shop/tasks.py": KEYED})
    assert {"tree_sitter", "archlint.source_code.citations.retry_search"} <= set(modules_of_gate())
