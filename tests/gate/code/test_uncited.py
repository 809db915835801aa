"""The gate names work that no origin cites, and blocks a retried payment without a key."""

import re

import pytest

from tests.support.gate.cited_code import BLOCKED, MANIFEST, outcome, start
from tests.support.gate.repository import commit, edit, write
from tests.support.gate.running import report_of

pytestmark = [pytest.mark.usefixtures("repository"), pytest.mark.tier("ci")]

JOB = "@app.task\ndef prune():\n    pass\n"
FEES = """\
import stripe


@app.task(autoretry_for=(Exception,))
def collect(fee):
    stripe.Charge.create(amount=fee)
"""
NAMED = {"new-work"}


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        ({"prune.py": JOB}, NAMED),
        ({"crontab.yml": 'prune: {schedule: "0 3 * * *"}\n'}, NAMED),
        ({"fees.py": FEES}, {BLOCKED, "new-work"}),
        ({"fees.py": FEES.replace("amount=fee", "amount=fee, idempotency_key=fee.id")}, NAMED),
        ({"tests/fees.py": FEES, "test_fees.py": FEES, "vendor/fees.py": FEES}, set()),
        ({"app.js": "axios.post(url);\n"}, set()),
        ({".github/workflows/nightly.yml": 'on: {schedule: [{cron: "0 3 * * *"}]}\n'}, set()),
    ],
)
def test_added_files(archlint, files, expected):
    start()
    write(files)
    assert outcome(archlint) == expected


def test_a_manifest_that_cites_no_code_only_gets_the_retried_write(archlint):
    start(manifest=re.sub(r"read pay.py:\d+", "estimated", MANIFEST))
    write({"fees.py": FEES, "pay.py": ""})
    assert outcome(archlint) == {BLOCKED}


def test_citing_the_payment_clears_the_job_and_the_block(archlint):
    start()
    write({"fees.py": FEES})
    (finding,) = (finding for finding in report_of(archlint)["findings"] if finding["code"] == "CHG011")
    assert (finding["file"], finding["line"]) == ("fees.py", 6)
    origin = re.search(r"`(read [^`]+)`", finding["remedy"])[1]
    edit("archlint.yaml", "    origins:\n", f"    origins:\n      calls[ledger].idempotency: {origin}\n")
    assert outcome(archlint) == set()


def test_an_older_citation_does_not_cover_a_new_retry_around_it(archlint):
    start()
    edit("pay.py", "@task(", "@retry(stop=stop_after_attempt(5))\n@task(")
    assert outcome(archlint) == NAMED


def test_an_existing_unsafe_payment_blocks_nothing(archlint):
    start()
    commit({"fees.py": FEES})
    edit("fees.py", "amount=fee", "amount=fee.cents")
    assert outcome(archlint) == set()


def test_excluded_files_and_other_manifests_own_their_work(archlint):
    commit({"archlint.toml": 'exclude = ["old"]\n', "mail/archlint.yaml": "archlint: 1\nsystem: {name: mail}\n"})
    start()
    write({"old/prune.py": JOB, "mail/prune.py": JOB.replace("prune", "send")})
    assert outcome(archlint) == set()


@pytest.mark.parametrize("externals", ["", "externals: {stripe: {duplicates: harmful}}\n"])
def test_a_payment_that_the_importer_reads_is_blocked_once(archlint, externals):
    manifest = "archlint: 1\nfrom: auto\nsystem: {name: shop}\n"
    manifest += "services: {worker: {timeout: 30s, origins: {timeout: 'read app.py:3'}}}\n"
    app = "from celery import Celery\napp = Celery('shop')\nTIMEOUT = 30\n"
    files = {
        "compose.yaml": "services: {worker: {build: ., command: celery -A app worker, restart: always}}\n",
        "Dockerfile": "FROM python:3.13\nCOPY . .\n",
        "requirements.txt": "celery==5.4.0\nstripe==11.0\n",
    }
    commit({**files, "app.py": app, "archlint.yaml": manifest})
    write({"app.py": app + FEES, "archlint.yaml": manifest + externals})
    findings = [finding for finding in report_of(archlint)["findings"] if not finding["suppressed"]]
    assert [finding["code"] for finding in findings if finding["severity"] != "info"] == ["PRM072"]
