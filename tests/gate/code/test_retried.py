"""CHG011 blocks the change that lets a retry duplicate a write, and no later or harmless one."""

import re
from pathlib import Path

import pytest

from tests.support.gate.cited_code import PAY, outcome, start
from tests.support.gate.repository import commit, edit, git, write
from tests.support.gate.running import report_of
from tests.support.retry_programs import PROGRAMS, cases, detect

pytestmark = [pytest.mark.usefixtures("repository"), pytest.mark.tier("ci")]

RETRIED = "@app.task(autoretry_for=(Exception,))"
CHARGE = "stripe.Charge.create(amount=fee.cents)"
FEES = f"import stripe\n\n\n{RETRIED}\ndef collect(fee):\n    {CHARGE}\n"
KEYED = FEES.replace("cents)", "cents, idempotency_key=key_for(fee))").replace(
    "\n\n\n", "\nfrom keys import key_for\n\n\n"
)
KEYS = "import uuid\n\n\ndef key_for(fee):\n    return fee.id\n"
LAYERS = {
    "tasks.py": f"import billing\n\n\n{RETRIED}\ndef settle(fee):\n    billing.close(fee)\n",
    "billing.py": "import cards\n\n\ndef close(fee):\n    print(fee)\n",
    "cards.py": f"import stripe\n\n\ndef debit(fee):\n    {CHARGE}\n",
}
ONCE = FEES.replace(RETRIED, "@app.task")


def blocks(archlint, *options: str) -> list[dict]:
    findings = report_of(archlint, *options)["findings"]
    found = [finding for finding in findings if finding["code"] == "CHG011" and not finding["suppressed"]]
    # The text format has a shortcut for changes that touch no input.
    text = archlint("check", "--new-since", "HEAD", "--fail-on", "warning", *options)
    assert (text.code == 1 and "CHG011" in text.out) == bool(found), text.out
    return found


def start_without_citations() -> None:
    commit({"archlint.yaml": "archlint: 1\nsystem: {name: shop}\nservices:\n  web: {timeout: 30s}\n"})


@pytest.mark.parametrize(
    ("base", "head"),
    [
        pytest.param({}, {"fees.py": FEES}, id="both"),
        pytest.param({"fees.py": ONCE}, {"fees.py": FEES}, id="retry"),
        pytest.param({"fees.py": FEES.replace(CHARGE, "pass")}, {"fees.py": FEES}, id="write"),
        pytest.param({"fees.py": KEYED, "keys.py": KEYS}, {"fees.py": FEES}, id="deleted key"),
        pytest.param(
            {"fees.py": KEYED, "keys.py": KEYS}, {"keys.py": KEYS.replace("fee.id", "uuid.uuid4()")}, id="key helper"
        ),
        pytest.param(
            {"fees.py": ONCE},
            {"settings.py": 'app.conf.task_annotations = {"*": {"autoretry_for": (Exception,)}}\n'},
            id="global setting",
        ),
        pytest.param(LAYERS, {"billing.py": LAYERS["billing.py"].replace("print", "cards.debit")}, id="call between"),
        pytest.param({"fees.py": FEES}, {"tips.py": FEES.replace("collect", "tip")}, id="second payment"),
        pytest.param(
            {"fees.py": FEES},
            {"fees.py": KEYED + FEES.replace("collect", "tip").replace("cents", "tip"), "keys.py": KEYS},
            id="one repaired and one added",
        ),
    ],
)
def test_blocks(archlint, base, head):
    start()
    commit(base)
    write(head)
    assert len(blocks(archlint)) == 1


@pytest.mark.parametrize(
    "head",
    [
        pytest.param({"fees.py": f"import os\n{FEES}"}, id="shifted"),
        pytest.param({"fees.py": FEES.replace("collect", "take")}, id="renamed"),
        pytest.param({"fees.py": FEES.replace("collect", "take").replace("cents", "total")}, id="renamed and edited"),
        pytest.param({"fees.py": "", "jobs.py": FEES}, id="moved"),
        pytest.param({"fees.py": "", "jobs.py": FEES.replace("collect", "take")}, id="moved and renamed"),
        pytest.param(
            {
                "fees.py": FEES.replace(CHARGE, "cards.debit(fee)").replace("stripe", "cards"),
                "cards.py": LAYERS["cards.py"],
            },
            id="extracted",
        ),
        pytest.param({"fees.py": FEES.replace("(Exception,)", "(stripe.StripeError,)")}, id="narrowed"),
        pytest.param({"fees.py": FEES.replace("cents)", "cents, idempotency_key=uuid4())")}, id="failed repair"),
        pytest.param({"fees.py": KEYED, "keys.py": KEYS}, id="repaired"),
        pytest.param({"settings.py": "MAIL_RETRIES = 3\n"}, id="other setting"),
    ],
)
def test_an_existing_risk_blocks_nothing(archlint, head):
    start()
    commit({"fees.py": FEES})
    write(head)
    assert blocks(archlint) == []


def test_moving_a_payment_that_is_already_retried_blocks_nothing(archlint):
    billing = LAYERS["billing.py"].replace("print", "cards.debit")
    start()
    commit(LAYERS | {"billing.py": billing})
    Path("cards.py").rename("debits.py")
    write({"billing.py": billing.replace("cards", "debits")})
    assert blocks(archlint) == []


def test_repairing_a_syntax_error_blocks_nothing(archlint):
    start()
    commit({"fees.py": f"{FEES}    if fee =\n"})
    write({"fees.py": FEES})
    assert blocks(archlint) == []


def test_a_cited_key_that_is_cut_gets_one_finding(archlint):
    start(PAY.replace("max_retries=3", "max_retries=3, autoretry_for=(Exception,)"))
    edit("pay.py", "        idempotency_key=order.id,\n", "")
    assert [finding["code"] for finding in report_of(archlint)["findings"] if not finding["suppressed"]] == ["CHG010"]


@pytest.mark.parametrize(
    ("code", "field"),
    [
        (FEES, "calls[ledger].timeout"),
        (FEES.replace("cents)", "cents, idempotency_key=uuid4())"), "calls[ledger].idempotency"),
    ],
)
def test_a_citation_that_does_not_describe_the_risk_leaves_the_block(archlint, code, field):
    start()
    write({"fees.py": code})
    edit("archlint.yaml", "    origins:\n", f"    origins:\n      {field}: read fees.py:6\n")
    assert len(blocks(archlint)) == 1


@pytest.mark.parametrize("language", ["python", "js", "ts", "go", "java", "cs", "php", "ruby"])
def test_the_printed_line_ends_a_block(archlint, language):
    program = next(found for found in PROGRAMS if found["duplicates"] and found["id"].startswith(f"{language}-"))
    start_without_citations()
    write(program["files"])
    text = archlint("check", "--new-since", "HEAD", "--allow-new-ignores", "--format", "full").out
    file, line, comment = re.search(r"above (\S+):(\d+): `([^`]+)`", " ".join(text.split())).groups()
    lines = Path(file).read_text(encoding="utf-8").split("\n")
    lines.insert(int(line) - 1, comment.replace("REASON", "the gateway adds a key"))
    write({file: "\n".join(lines)})
    findings = report_of(archlint, "--allow-new-ignores")["findings"]
    assert [bool(finding["suppressed"]) for finding in findings if finding["code"] == "CHG011"] == [True]
    assert len(blocks(archlint)) == 1  # without that option
    commit({})
    write({"README.md": "# Shop\n"})
    assert outcome(archlint) == set()


@pytest.mark.parametrize("first_line", ["", "// TODO: use Stripe", "import Stripe from 'stripe';"])
def test_a_client_file_completes_a_risk_even_if_it_already_named_the_provider(archlint, first_line):
    # Until the file defines `onBehalfOf`, that helper may add a key.
    payouts = (
        "import { onBehalfOf, stripe } from './client';\nimport pRetry from 'p-retry';\n\n"
        "export const payOut = (id, amount) => pRetry(() => stripe.payouts.create({ amount }, onBehalfOf(id)));\n"
    )
    client = (
        "import Stripe from 'stripe';\n\nexport const stripe = new Stripe(process.env.KEY);\n"
        "export const onBehalfOf = (id) => ({ stripeAccount: id });\n"
    )
    files = {"src/client.ts": f"{first_line}\n", "src/payouts.ts": payouts}
    start_without_citations()
    commit(files)
    write({"src/client.ts": client})
    assert len(blocks(archlint)) == 1


@pytest.mark.tier("ci", one_in=16)
@pytest.mark.parametrize("program", cases(PROGRAMS))
def test_the_shortcuts_miss_no_file_that_completes_a_risk(archlint, program):
    """Add each file last. The gate must block if the risk is only there with that file."""
    files = program["files"]
    start_without_citations()
    write(files)
    assert bool(blocks(archlint)) == program["duplicates"]
    for last in files if program["duplicates"] and len(files) > 1 else ():
        git("rm", "--cached", "--ignore-unmatch", last)
        Path(last).unlink()
        commit({})
        write({last: files[last]})
        was_risky = bool(detect(files | {last: ""}).writes)
        assert bool(blocks(archlint)) != was_risky, last


SIDEKIQ = """class PayJob
  include Sidekiq::Job
  {}
  def perform(cents)
    Stripe::Transfer.create(amount: cents)
  end
end
"""
ENQUEUE = "class {}\n  def pay\n    PayJob{}.perform_async(cents)\n  end\nend\n"
GUARDED = FEES.replace(CHARGE, f"if {{}}:\n        return\n    fee.status = 'busy'\n    fee.save()\n    {CHARGE}")
SKIPS = GUARDED.format("fee.status != 'new'")
UNKNOWN = GUARDED.format("not fee.can_charge()")


@pytest.mark.parametrize(
    ("base", "head", "blocked", "notes"),
    [
        pytest.param(SKIPS, GUARDED.format("fee.status == 'paid'"), 1, 0, id="guard lets it through"),
        pytest.param(SKIPS, UNKNOWN, 0, 1, id="guard becomes unknown"),
        pytest.param(UNKNOWN, f"import os\n{UNKNOWN}", 0, 0, id="existing doubt"),
        pytest.param(UNKNOWN, FEES, 1, 0, id="doubt becomes certain"),
        pytest.param(FEES, UNKNOWN, 0, 0, id="possible repair"),
        pytest.param(
            FEES.replace(",))", ",), max_retries=0)"),
            FEES.replace(",))", ",), max_retries=settings.RETRIES)"),
            0,
            1,
            id="limit becomes unknown",
        ),
    ],
)
def test_a_new_doubt_needs_a_review_and_never_blocks(archlint, base, head, blocked, notes):
    start()
    commit({"fees.py": base})
    write({"fees.py": head})
    assert len(blocks(archlint)) == blocked
    line = head.split("\n").index(f"    {CHARGE}") + 1
    assert [note["line"] for note in report_of(archlint)["since"]["code"]].count(line) == notes


def test_a_new_place_that_enqueues_a_job_with_retries_blocks(archlint):
    files = {"app/jobs/pay_job.rb": SIDEKIQ.format(""), "app/sale.rb": ENQUEUE.format("Sale", ".set(retry: false)")}
    start_without_citations()
    write(files)
    assert blocks(archlint) == []
    commit({})
    write({"app/tip.rb": ENQUEUE.format("Tip", "")})
    assert len(blocks(archlint)) == 1


@pytest.mark.parametrize(
    ("path", "code", "outlasts"),
    [
        ("pay_job.rb", SIDEKIQ.format(""), True),
        ("pay_job.rb", SIDEKIQ.format("sidekiq_options retry: 14"), True),
        ("pay_job.rb", SIDEKIQ.format("sidekiq_options retry: 13"), False),
        ("pay_job.rb", SIDEKIQ.format("sidekiq_options retry_for: 1.hour"), False),
        ("pay_job.rb", SIDEKIQ.format("sidekiq_options retry: 0, retry_for: 3.days"), True),
        ("fees.py", FEES, False),
        ("fees.py", FEES.replace(",))", ",), max_retries=None)"), True),
        ("fees.py", FEES.replace(",))", ",), max_retries=5, default_retry_delay=6 * 3600)"), True),
        ("fees.py", FEES.replace(",))", ",), default_retry_delay=12 * 3600)"), True),
        ("fees.py", FEES.replace(RETRIED, "@dramatiq.actor"), True),
        ("fees.py", FEES.replace(RETRIED, "@dramatiq.actor(max_backoff=60_000)"), False),
        ("fees.py", FEES.replace(RETRIED, "@dramatiq.actor(max_retries=3)"), False),
    ],
)
def test_the_fix_has_the_key_lifetime_if_the_retries_outlast_it(archlint, path, code, outlasts):
    start_without_citations()
    write({path: code})
    (finding,) = blocks(archlint)
    assert bool(re.search(r"\b(?:24h|1d)\b", finding["remedy"])) == outlasts
