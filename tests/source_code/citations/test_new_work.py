"""The work that a change adds, in several languages."""

import json

import pytest

from archlint.source_code.citations.new_work import added_work
from archlint.source_code.citations.source_files import CodeFile, Unreadable


def kinds(before: dict[str, str], after: dict[str, str]) -> list[str]:
    def file(files, path):
        return CodeFile(path, files[path].encode() if path in files else Unreadable.MISSING)

    return [work.kind for work in added_work([(file(before, path), file(after, path)) for path in before | after])]


ADDED = [
    ("a.py", "@shared_task\ndef f():\n    pass", ["job"]),
    ("a.py", "@app.task(bind=True)\ndef f(self):\n    raise self.retry()", ["job", "retry"]),
    ("a.py", "for attempt in range(3):\n    go()", ["retry"]),
    ("a.py", "for _ in range(MAX_RETRIES):\n    go()", ["retry"]),
    ("a.py", "with_retries(lambda: go())", ["retry"]),
    ("a.py", "def with_retries(call):\n    pass", []),
    ("a.py", "requests.post(url)", ["write"]),
    ("a.py", "self.billing.post('/v1/bills', data)", ["write"]),
    ("a.py", "self.ledger_client.put_entry(entry)", ["write"]),
    ("a.py", "requests.get(url)\n# requests.post(url)", []),
    ("a.py", "@app.post('/orders')\ndef f():\n    session.delete(row)\n    redis_client.delete(key)", []),
    ("a.py", 'SCHEDULE = "*/5 * * * *"', ["schedule"]),
    ("a.py", 'SIZES = "1 2 3 4 5"', []),
    ("a.rb", "class Fee < ApplicationJob\n  retry_on Timeout::Error\nend", ["job", "retry"]),
    ("a.rb", "HTTP.timeout(5).post(url, json: body)", ["write"]),
    ("a.rb", "user.post_count = Post.count", []),
    ("a.go", "req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, body)", ["write"]),
    ("a.go", 'r.Post("/orders", create)\nrouter.Delete("/orders", remove)', []),
    ("a.ts", "await fetch(url, { method: 'POST' });", ["write"]),
    ("a.ts", "router.post('/orders', create);\nadmin.post('/x', async (req, res) => {});", []),
    ("A.java", "@Scheduled(fixedDelay = 5)\nvoid run() {}", ["schedule"]),
    ("A.java", "var reply = gatewayClient.postRequestFor(request);", ["write"]),
    ("A.cs", "await _http.PostAsync(url, body);", ["write"]),
    ("a.php", "class Fee implements ShouldQueue\n{\n}", ["job"]),
    ("cron.yml", "jobs:\n  - schedule: 15 3 * * MON\n", ["schedule"]),
    ("app/jobs/prune.py", "def run():\n    pass", ["job"]),
    ("app/PruneWorker.java", "public class PruneWorker {}", ["job"]),
    ("app/jobs/__init__.py", "NAMES = []", []),
    ("app/job_titles.py", "TITLES = []", []),
]


@pytest.mark.parametrize(("path", "code", "expected"), ADDED)
def test_added_code(path, code, expected):
    assert kinds({}, {path: code + "\n"}) == expected


JOB = "@shared_task\ndef prune():\n    requests.post(URL, json=body)\n    done()\n"


@pytest.mark.parametrize(
    ("after", "expected"),
    [
        ({"a.py": "import os\n" + JOB.replace("body", "data")}, []),
        ({"a.py": JOB.replace("prune", "clean")}, []),
        ({"a.py": "", "tasks/b.py": JOB}, []),
        ({"a.py": "", "b.py": "@shared_task\ndef bill():\n    pass\n"}, ["job"]),
        ({"a.py": JOB + JOB.replace("prune", "clean")}, ["job", "write"]),
    ],
    ids=["edited", "renamed", "moved", "replaced by another", "copied"],
)
def test_only_net_additions_count(after, expected):
    assert kinds({"a.py": JOB}, after) == expected


DATES = "export function startOfDay(day) {\n  return day;\n}"
DIGEST = "export async function sendDigest() {\n  await mail(users);\n}"


@pytest.mark.parametrize(
    ("name", "code", "is_job"),
    [
        ("utils.ts", "dayjs.extend(utc);\n" + DIGEST, False),
        ("helpers/format.js", DATES, False),
        ("date_helpers.py", "def start_of(day):\n    return day", False),
        ("payloads.ts", "export interface Payload {\n  id: string;\n}\nexport const SIZE = 5;", False),
        ("money.ts", "export const formatMoney = (cents) => cents / 100;", False),
        (
            "money.js",
            "function formatMoney(cents) {\n  return round(cents);\n}\nmodule.exports = { formatMoney };",
            False,
        ),
        ("money.py", "def format_money(cents):\n    return round(cents)", False),
        ("with-cron.ts", "export const withCron = (job) => job;", False),
        ("parse_job.py", "def run():\n    parse()", True),
        ("digest.ts", DIGEST, True),
        ("digest.ts", "export const digest = withCron(async () => {\n  mail();\n});", True),
        ("digest.js", "module.exports = () => {\n  mail();\n};", True),
        ("digest.ts", "export default () => mail();", True),
        ("digest.ts", "export function GET() {\n  return mail();\n}", True),
        ("digest.js", "const db = require('./db');\ndb.purge().then(exit);", True),
        ("digest.py", "import db\nrows = db.purge()\nprint(rows)", True),
        ("digest.rb", "Session.stale.delete_all", True),
        ("digest.php", "<?php\n$db->purge();", True),
        ("Digest.java", "class Digest {\n  void send() {\n    mail();\n  }\n}", True),
        ("Digest.cs", "class Digest\n{\n    public void Send()\n    {\n        Mail();\n    }\n}", True),
        ("sync_types.py", "def sync():\n    pass\nif __name__ == '__main__':\n    sync()", True),
    ],
)
def test_a_helper_among_jobs_is_no_job(name, code, is_job):
    assert kinds({}, {f"cron/{name}": code + "\n"}) == ["job"] * is_job


@pytest.mark.parametrize(
    ("use", "is_job"),
    [
        ("const since = startOfDay(now);", False),
        ("return startOfDay(now);", False),
        ("jobs.register('daily', startOfDay);", True),
        ("every(DAY, () => startOfDay());", True),
    ],
)
def test_a_file_among_jobs_is_a_helper_if_other_code_uses_its_result(use, is_job):
    after = {"cron/dates.ts": DATES, "app.ts": f"import {{ startOfDay }} from './cron/dates';\n{use}\n"}
    assert kinds({"app.ts": ""}, after) == ["job"] * is_job


@pytest.mark.parametrize(("caller", "is_job"), [("cron/daily/route.ts", False), ("cron/index.ts", True)])
def test_a_job_calls_a_helper_and_a_dispatcher_calls_a_job(caller, is_job):
    after = {"cron/mail.ts": DIGEST, caller: "import { sendDigest } from '@/cron/mail';\nawait sendDigest(db);\n"}
    assert kinds({caller: ""}, after) == ["job"] * is_job


OPTIONS = 'const data = {\n  url: "/a)",\n  method: "POST",\n};\n'


@pytest.mark.parametrize(
    ("path", "code", "is_write"),
    [
        ("a.ts", 'req.log.child({\n  ids: f(a),\n  method: "POST",\n}).info("sent");', False),
        ("a.ts", 'await logRequest({ request: { method: "POST" } });', False),
        ("a.ts", 'await db.auditLog.create({\n  data: {\n    method: "DELETE",\n  },\n});', False),
        ("a.ts", 'entries.push({ method: "POST" });', False),
        ("a.ts", 'const auditEntry: Entry = { method: "POST" };', False),
        ("a.ts", 'function toLogLine() {\n  return {\n    method: "POST",\n  };\n}', False),
        ("a.ts", OPTIONS + "logger.info(data);", False),
        ("a.py", 'audit.write(\n    "sent",\n    extra={"method": "POST"},\n)', False),
        ("a.py", 'audit(dict(method="POST"))', False),
        ("a.rb", "AuditLog.create! method: :post", False),
        ("a.ts", 'await fetch(LOG_URL, {\n  headers: { a: f(b) },\n  method: "POST",\n});', True),
        ("a.ts", 'fetchWithLogging(url, { method: "POST" });', True),
        ("a.ts", 'axios({ url, method: "post" });', True),
        ("a.ts", 'auditApi.request<Reply>({ method: "POST" });', True),
        ("a.ts", 'trace(() => fetch(url, { method: "POST" }));', True),
        ("a.ts", 'trace("a", () => {\n  const init = { method: "POST" };\n  send(init);\n});', True),
        ("a.ts", OPTIONS + "logger.info(data);\nawait fetch(url, { ...data });", True),
        ("a.ts", "export " + OPTIONS, True),
        ("a.ts", 'function init() {\n  return { method: "POST" };\n}', True),
        ("a.py", 'urlopen(Request(url, method="POST"))', True),
    ],
)
def test_an_http_method_in_a_record_is_no_write(path, code, is_write):
    assert kinds({}, {path: code + "\n"}) == ["write"] * is_write


@pytest.mark.parametrize(
    ("code", "is_payment"),
    [
        ("await _stripeClient.V1.Charges.CreateAsync(a);", True),
        ("using Stripe;\nawait client.V1.PaymentIntents.ConfirmAsync(a);", True),
        ("using Stripe;\nawait new ChargeService(client).CreateAsync(a);", True),
        ("await new Stripe.RefundService().CreateAsync(a);", True),
        ("using Stripe;\nvar service = new ChargeService();\nawait service.CreateAsync(a);", True),
        ("using Stripe;\nprivate readonly PaymentIntentService _intents;\nawait _intents.CaptureAsync(a);", True),
        ("using Braintree;\nawait gateway.Transaction.SaleAsync(a);", True),
        ("using Braintree;\nawait gateway.Transaction.RefundAsync(a);", True),
        ("using Braintree;\nawait gateway.Transaction.FindAsync(a);", False),
        ("using Stripe;\nvar s = new ChargeService();\nvar s = new CustomerService();\ns.CreateAsync(a);", False),
        ("using Stripe;\nawait _db.Invoices.CreateAsync(a);", False),
        ("await _stripeClient.V1.Charges.GetAsync(a);", False),
        ("await _invoiceService.CreateAsync(a);", False),
    ],
)
def test_asynchronous_payments_in_dotnet(code, is_payment):
    assert kinds({}, {"A.cs": code + "\n"}) == ["payment"] * is_payment


def crons(count: int, indent: int | None = None) -> str:
    entries = [{"schedule": "0 3 * * *", "path": f"/api/cron/{number}"} for number in reversed(range(count))]
    return json.dumps({"crons": entries}, indent=indent, separators=(",", ":"))


@pytest.mark.parametrize(
    ("path", "before", "after", "count"),
    [
        ("vercel.json", "{}", crons(2, indent=2), 2),
        ("vercel.json", crons(100), crons(101), 1),
        ("vercel.json", crons(100), crons(100, indent=2), 0),
        ("vercel.json", crons(2), crons(2).replace("0 3", "5 4"), 0),
        ("wrangler.jsonc", "{}", '{"triggers": {"crons": ["@daily"]}} // "0 3 * * *"', 1),
        ("settings.json", "{}", '{"hint": "For example: 0 3 * * *", "files": "**/*.js"}', 0),
        ("package-lock.json", "{}", crons(1), 0),
        ("src/locales/de.json", "{}", crons(1), 0),
        ("vercel.fixture.json", "{}", crons(1), 0),
    ],
    ids=lambda value: str(value)[:20],
)
def test_schedules_in_json(path, before, after, count):
    assert kinds({path: before}, {path: after}) == ["schedule"] * count


def test_the_new_one_of_equal_schedules_is_named():
    change = (CodeFile("vercel.json", crons(2, 2).encode()), CodeFile("vercel.json", crons(3, 2).encode()))
    assert [work.line for work in added_work([change])] == [3]
