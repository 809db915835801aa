"""An audit reports the writes that a retry can duplicate, unless a declared call cites them."""

from __future__ import annotations

import datetime
import logging
import subprocess
import sys
from pathlib import Path

import pytest

from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.plugin import INFO, WARNING

pytestmark = pytest.mark.tier("ci")

LIVE = "archlint: 1\nsystem: {name: shop, slo: 99.9%}\nfrom: auto\n"
PYTHON = {"requirements.txt": "celery\nrequests\nstripe\ntenacity\n"}


def compose(**commands):
    services = (f"  {name}: {{build: ., restart: always, command: '{line}'}}\n" for name, line in commands.items())
    return {"compose.yaml": "services:\n" + "".join(services)}


@pytest.fixture
def audit(tmp_path, monkeypatch):
    """Write the files and a live manifest, and return the findings about duplicates."""
    monkeypatch.chdir(tmp_path)

    def duplicates(files, manifest=""):
        for name, text in ({"archlint.yaml": LIVE + manifest} | files).items():
            Path(name).parent.mkdir(parents=True, exist_ok=True)
            Path(name).write_text(text)
        report = run(Request(paths=("archlint.yaml",), today=datetime.date(2026, 12, 24)))
        assert not [finding.message for finding in report.findings if finding.code.startswith("MAN00")]
        return [finding for finding in report.findings if finding.code.startswith("PRM07")]

    return duplicates


def places(findings):
    return [(finding.code, finding.severity, finding.file, finding.place.line) for finding in findings]


PYTHON_LOOP = """import uuid
import requests

def book(order):
    for attempt in range(3):
        headers = {"Idempotency-Key": str(uuid.uuid4())}
        try:
            return requests.post("https://user:hunter2@cards.example.org/v1", json=order, headers=headers, timeout=4)
        except requests.Timeout:
            continue
"""
CELERY_TASK = """import stripe

@app.task(autoretry_for=(Exception,))
def collect(order):
    stripe.Charge.create(amount=5, customer=order)
"""
CELERY_POST = """import uuid
import requests

@app.task(autoretry_for=(Exception,))
def book(order):
    requests.post(f"{COURIERS_URL}/pickups", headers={"Idempotency-Key": str(uuid.uuid4())})
"""
RUBY_LOOP = """class Till
  def collect(id)
    Retriable.retriable(tries: 3) do
      Stripe::Charge.create({amount: 5}, {idempotency_key: SecureRandom.uuid})
    end
  end
end
"""
JAVASCRIPT_JOB = """const { Queue, Worker } = require("bullmq");
const stripe = require("stripe")(process.env.KEY);
const queue = new Queue("dues");
exports.add = (id) => queue.add("due", { id }, { attempts: 3 });
new Worker("dues", async (job) => {
  await stripe.charges.create({ amount: 5, customer: job.data.id });
});
"""
TYPESCRIPT_LOOP = """import Stripe from "stripe";
const stripe = new Stripe(process.env.KEY);
export async function collect(id: string) {
  for (let attempt = 0; attempt < 3; attempt++) {
    try {
      return await stripe.charges.create({ amount: 5 }, { idempotencyKey: `${id}-${attempt}` });
    } catch (error) {
      console.log(error);
    }
  }
}
"""
GO_JOB = """package main

import (
\t"github.com/hibiken/asynq"
\t"github.com/stripe/stripe-go/v76"
\t"github.com/stripe/stripe-go/v76/charge"
)

func Collect(ctx context.Context, task *asynq.Task) error {
\tparams := &stripe.ChargeParams{Amount: stripe.Int64(5)}
\t_, err := charge.New(params)
\treturn err
}
"""
JAVA_RETRY = """import com.stripe.model.Charge;
class Till {
  @Retryable(maxAttempts = 3)
  void collect(String id) throws Exception {
    Charge.create(ChargeCreateParams.builder().setAmount(5L).build());
  }
}
"""
CSHARP_RETRY = """using Polly;
using Stripe;
class Till {
  async Task Collect(string id) {
    await Policy.Handle<Exception>().RetryAsync(3).ExecuteAsync(() =>
      new ChargeService().CreateAsync(new ChargeCreateOptions { Amount = 5 }));
  }
}
"""
LARAVEL_JOB = """<?php
class Collect implements ShouldQueue {
  public function handle() {
    \\Stripe\\Charge::create(['amount' => 5]);
  }
}
"""
NODE = {"package.json": '{"dependencies": {"bullmq": "5.0.0", "stripe": "17.0.0"}}'}
PROGRAMS = {
    # The other files, the file with the write, its text and line, the check, and an edit that makes it safe.
    "Python loop": (
        PYTHON | compose(web="gunicorn web:app"),
        ("cards.py", PYTHON_LOOP, 8, "PRM070"),
        ("str(uuid.uuid4())", "order.id"),
    ),
    "Celery": (
        PYTHON | compose(web="gunicorn web:app", jobs="celery -A tasks worker"),
        ("tasks.py", CELERY_TASK, 5, "PRM072"),
        ("autoretry_for=(Exception,)", "max_retries=3"),
    ),
    "Celery without a payment": (
        PYTHON | compose(jobs="celery -A tasks worker"),
        ("tasks.py", CELERY_POST, 6, "PRM072"),
        ("str(uuid.uuid4())", "order"),
    ),
    "a loop in a worker": (
        PYTHON | compose(jobs="celery -A tasks worker"),
        ("cards.py", PYTHON_LOOP, 8, "PRM070"),
        ("str(uuid.uuid4())", "order.id"),
    ),
    "Ruby": (
        {"Gemfile": 'gem "stripe"\n'} | compose(web="puma"),
        ("app/till.rb", RUBY_LOOP, 4, "PRM070"),
        ("SecureRandom.uuid", "id"),
    ),
    "JavaScript": (
        NODE | compose(jobs="node dues.js"),
        ("dues.js", JAVASCRIPT_JOB, 6, "PRM072"),
        ("attempts: 3", "attempts: 1"),
    ),
    "TypeScript": (
        NODE | compose(web="node dist/main.js"),
        ("src/till.ts", TYPESCRIPT_LOOP, 6, "PRM070"),
        ("-${attempt}", ""),
    ),
    "Go": (
        {"go.mod": "module shop\n"} | compose(web="/app/web", worker="/app/worker"),
        ("collect.go", GO_JOB, 11, "PRM072"),
        ("\t_, err", "\tparams.SetIdempotencyKey(string(task.Payload()))\n\t_, err"),
    ),
    "Java": (
        {"pom.xml": "<project></project>"} | compose(web="java -jar shop.jar"),
        ("src/main/java/Till.java", JAVA_RETRY, 5, "PRM070"),
        ("maxAttempts = 3", "maxAttempts = 1"),
    ),
    "C#": (
        {"Shop.csproj": "<Project></Project>"} | compose(web="dotnet Shop.dll"),
        ("Till.cs", CSHARP_RETRY, 6, "PRM070"),
        ("5 })", "5 }, new RequestOptions { IdempotencyKey = id })"),
    ),
    "PHP": (
        {"composer.json": "{}"} | compose(web="php-fpm", jobs="php artisan queue:work --tries=3"),
        ("app/Jobs/Collect.php", LARAVEL_JOB, 4, "PRM072"),
        ("  public function", "  public $tries = 1;\n  public function"),
    ),
}


@pytest.mark.parametrize("case", PROGRAMS)
def test_a_retried_write_is_reported_once_at_its_line(audit, case):
    others, (path, text, line, code), _ = PROGRAMS[case]
    severity = INFO if case == "Celery without a payment" else WARNING
    assert places(audit(others | {path: text})) == [(code, severity, path, line)]


@pytest.mark.parametrize("case", PROGRAMS)
def test_a_near_miss_is_not_reported(audit, case):
    others, (path, text, _, _), edit = PROGRAMS[case]
    assert edit[0] in text
    assert not audit(others | {path: text.replace(*edit)})


@pytest.mark.parametrize(("case", "worker"), [("Celery", "jobs"), ("Go", "worker"), ("PHP", "jobs")])
def test_a_job_is_drafted_for_its_worker(searched, case, worker):
    others, (path, text, _, _), _ = PROGRAMS[case]
    services = searched(others | {path: text}).finished.data["services"]
    assert [name for name, service in services.items() if "operations" in service] == [worker]


def test_a_job_is_reported_if_only_a_web_server_is_deployed(audit):
    files = PYTHON | compose(web="gunicorn web:app") | {"tasks.py": CELERY_TASK}
    assert places(audit(files)) == [("PRM072", WARNING, "tasks.py", 5)]


def test_a_laravel_job_is_tried_once_by_default(audit):
    assert not audit({"composer.json": "{}", "Collect.php": LARAVEL_JOB} | compose(jobs="php artisan queue:work"))


def test_the_command_of_a_worker_may_come_from_a_script(audit):
    files = {"composer.json": "{}", "Collect.php": LARAVEL_JOB, "run.sh": "exec php artisan queue:work --tries=3\n"}
    assert [finding.code for finding in audit(files | compose(jobs="sh run.sh"))] == ["PRM072"]


def test_a_renewed_key_is_not_called_missing_and_no_secret_is_copied(audit, searched):
    files = PYTHON | compose(web="gunicorn web:app") | {"cards.py": PYTHON_LOOP}
    imported = searched(files)
    assert "hunter2" not in imported.text()
    assert "attempts" not in imported.text()
    (finding,) = audit(files)
    assert "'cards.example.org'" in finding.message
    assert "with a new idempotency key on each attempt" in finding.message


def test_a_scheduled_job_gets_the_write_in_the_file_that_it_starts(audit):
    cron = (
        "apiVersion: batch/v1\nkind: CronJob\nmetadata: {name: dues}\nspec:\n  schedule: '0 3 * * *'\n  jobTemplate:\n"
        "    spec: {template: {spec: {containers: [{name: dues, image: shop, command: [python, cards.py]}]}}}\n"
    )
    (finding,) = audit(PYTHON | {"Dockerfile": "FROM python\n", "k8s/dues.yaml": cron, "cards.py": PYTHON_LOOP})
    assert (finding.code, finding.file, finding.place.line) == ("PRM070", "cards.py", 8)


def test_code_that_is_not_followed_is_logged(audit, caplog):
    with caplog.at_level(logging.DEBUG, logger="archlint"):
        audit(PYTHON | compose(web="gunicorn web:app") | {"cards.py": PYTHON_LOOP.replace("timeout=4", "timeout=,")})
    assert "not followed for retried writes: cards.py:4" in caplog.text


def check(folder, *options):
    command = [sys.executable, *options, "-m", "archlint", "check"]
    return subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)


def test_an_edit_of_a_helper_invalidates_the_cached_draft(audit, tmp_path, tmp_path_factory, monkeypatch):
    monkeypatch.delenv("ARCHLINT_NO_CACHE")
    monkeypatch.setenv("XDG_CACHE_HOME", str(cache := tmp_path_factory.mktemp("cache")))
    loop = "from keys import key_for\n" + PYTHON_LOOP.replace("str(uuid.uuid4())", "key_for(order)")
    helper = "import uuid\ndef key_for(order):\n    return order.id\n"
    audit(PYTHON | compose(web="gunicorn web:app") | {"cards.py": loop, "keys.py": helper})
    assert "PRM070" not in check(tmp_path).stdout + check(tmp_path).stdout
    assert any(cache.iterdir())
    Path("keys.py").write_text(helper.replace("order.id", "uuid.uuid4().hex"))
    assert "PRM070" in check(tmp_path).stdout


def test_code_without_a_payment_or_key_loads_no_tracer(audit, tmp_path):
    assert audit(PYTHON | compose(web="gunicorn web:app") | {"cards.py": client("json=order")})
    imports = check(tmp_path, "-X", "importtime").stderr
    assert "retries.drafting" in imports
    assert "source_code.tracing" not in imports


def test_code_that_names_no_library_loads_no_parser(audit, tmp_path):
    audit(PYTHON | compose(web="gunicorn web:app") | {"web.py": "# Serves the shop.\napp = make_app()\n"})
    imports = check(tmp_path, "-X", "importtime").stderr
    assert "retries.drafting" in imports
    assert "tree_sitter" not in imports


# The key of a client that retries by itself


def client(arguments, before="", more=""):
    return f"""import uuid
import requests
from requests.adapters import HTTPAdapter
from urllib3.util.retry import Retry
from common import KEY_HEADER, headers_for, plain_headers
session = requests.Session()
session.mount("https://cards.example.org", HTTPAdapter(max_retries=Retry(total=3, allowed_methods=["POST"])))

def book(order, extra):
    {before}
    return session.post("/v1", {arguments})
{more}
"""


COMMON = """KEY_HEADER = "Idempotency-Key"

def headers_for(key):
    return {"Idempotency-Key": key}

def plain_headers():
    return {"Accept": "text/plain"}
"""
OTHER_WRITE = '\ndef refund(order):\n    session.post("/v2", headers=headers_for(order.id))'
PYTHON_CLIENTS = {
    "a key": (client('headers={"Idempotency-Key": order.id}'), False),
    "a key under another name": (client('headers={"X-Idempotency-Id": order.id}'), False),
    "a random key": (client('headers={"Idempotency-Key": str(uuid.uuid4())}'), False),
    "a helper in another file": (client("headers=headers_for(order.id)"), False),
    "a constant in another file": (client("headers={KEY_HEADER: order.id}"), False),
    "headers from the caller": (client("headers=extra"), False),
    "a syntax error": (client("headers=,"), False),
    "no key": (client("json=order"), True),
    "a helper without a key": (client("headers=plain_headers()"), True),
    "a log line": (client("json=order", 'logger.info("no idempotency_key yet")'), True),
    "metadata": (client('json={"metadata": {"idempotency_key": order.id}}'), True),
    "the key of another function": (client("json=order", more=OTHER_WRITE), True),
    "the key of another call": (client("json=order", 'session.post("/v2", headers=headers_for(order.id))'), True),
}


@pytest.mark.parametrize("case", PYTHON_CLIENTS)
def test_a_retried_post_is_reported_only_without_a_key(audit, case):
    text, is_reported = PYTHON_CLIENTS[case]
    found = audit(PYTHON | compose(web="gunicorn web:app") | {"cards.py": text, "common.py": COMMON})
    assert [finding.code for finding in found] == ["PRM070"] * is_reported


AXIOS = """const axios = require("axios");
const axiosRetry = require("axios-retry");
const cards = axios.create({ baseURL: "https://cards.example.org" });
axiosRetry(cards, { retries: 3 });
exports.book = (order) => {
  console.log("idempotency-key");
  return cards.post("/v1", order, { headers: { "NAME": order.id } });
};
"""
FARADAY = """class Cards
  def connection
    Faraday.new("https://cards.example.org") { |f| f.request :retry, max: 3, methods: [:post] }
  end

  def book(order)
    logger.info("idempotency-key")
    connection.post("/v1") do |request|
      request.headers["NAME"] = order.id
    end
  end
end
"""
RETRYABLEHTTP = """package main

func Book(order Order) error {
\tclient := retryablehttp.NewClient()
\tlog.Println("idempotency-key")
\trequest, _ := retryablehttp.NewRequest(http.MethodPost, "https://cards.example.org/v1", order.Body)
\trequest.Header.Set("NAME", order.ID)
\t_, err := client.Do(request)
\treturn err
}
"""
OTHER_CLIENTS = {
    "cards.js": (AXIOS, {"package.json": '{"dependencies": {"axios": "1.7.0", "axios-retry": "4.0.0"}}'}),
    "cards.rb": (FARADAY, {"Gemfile": 'gem "faraday"\ngem "faraday-retry"\n'}),
    "cards.go": (RETRYABLEHTTP, {"go.mod": "module shop\nrequire github.com/hashicorp/go-retryablehttp v0.7.7\n"}),
}


@pytest.mark.parametrize("path", OTHER_CLIENTS)
@pytest.mark.parametrize(("header", "codes"), [("Idempotency-Key", []), ("X-Order", ["PRM070"])])
def test_the_key_of_a_client_is_read_in_other_languages(audit, path, header, codes):
    text, dependencies = OTHER_CLIENTS[path]
    found = audit(dependencies | compose(web="/app/start") | {path: text.replace("NAME", header)})
    assert [finding.code for finding in found] == codes


def test_an_interceptor_may_add_the_key(audit):
    text, dependencies = OTHER_CLIENTS["cards.js"]
    hook = 'cards.interceptors.request.use((sent) => { sent.headers["Idempotency-Key"] ??= uuid(); return sent; });'
    assert not audit(dependencies | compose(web="node cards.js") | {"cards.js": text, "hooks.js": hook})


FEIGN_KEY = '@RequestHeader("Idempotency-Key") String key'


@pytest.mark.parametrize(
    ("parameter", "access"), [(FEIGN_KEY, None), ("@RequestHeader Map<String, String> all", None), ("Order o", "write")]
)
def test_each_method_of_a_feign_client_needs_its_own_key(searched, parameter, access):
    methods = f'@PostMapping("/a") void a({FEIGN_KEY});\n@PostMapping("/b") void b({parameter});'
    client = (
        f'@FeignClient(name = "cards", url = "https://cards.example.org")\npublic interface Cards {{\n{methods}\n}}'
    )
    files = {
        "pom.xml": "<artifactId>spring-cloud-starter-openfeign</artifactId>",
        "src/main/java/Cards.java": client,
        "src/main/java/Feign.java": "@Configuration class F { @Bean Retryer r() { return new Retryer.Default(); } }",
    }
    web = searched(files | compose(web="java -jar shop.jar")).finished.data["services"]["web"]
    assert [call["access"] for call in web.get("calls", ())] == ([access] if access else [])


# A declared call wins

CITED = """import requests
import stripe
from tenacity import retry, stop_after_attempt
from keys import key_for
MAPS_TIMEOUT = 2


@retry(stop=stop_after_attempt(3))
def collect(order):
    route = requests.get("https://maps.example.org/route", timeout=MAPS_TIMEOUT)
    WRITE

def locate(order):
    return requests.get("https://maps.example.org/place", timeout=MAPS_TIMEOUT)
"""
KEYS = "import uuid\n\ndef key_for(order):\n    return uuid.uuid4().hex\n"
WRITES = {
    "stripe": "stripe.Charge.create(amount=route.price, idempotency_key=key_for(order))",
    "bank.example.org": 'requests.post("https://bank.example.org/v1", json=route.price, timeout=4)',
}


def cited_files(target):
    source = CITED.replace("WRITE", WRITES[target])
    return PYTHON | compose(web="gunicorn web:app", admin="gunicorn admin:app") | {"pay.py": source, "keys.py": KEYS}


def declaring(citation, fields=", idempotency: {key: order}", route="calls[cards]"):
    call = f"{{to: cards, timeout: 4s{fields}}}"
    origins = f"    origins:\n      {route}: read {citation}\n"
    return f"services:\n  web:\n    calls: [{call}]\n{origins}externals: {{cards: {{}}}}\n"


@pytest.mark.parametrize("target", WRITES)
@pytest.mark.parametrize("route", ["calls[cards]", "calls[cards].idempotency"])
@pytest.mark.parametrize("citation", ["pay.py:11", "pay.py:8-11", "pay.py:13 (in collect)"])
def test_a_cited_write_is_not_drafted_again(audit, target, route, citation):
    assert not audit(cited_files(target), declaring(citation, route=route))


@pytest.mark.parametrize("citation", ["keys.py:4", "keys.py:2", "keys.py:1 (in key_for)"])
def test_a_citation_may_point_at_the_helper_that_builds_the_key(audit, citation):
    assert not audit(cited_files("stripe"), declaring(citation))


def test_a_helper_that_other_calls_use_identifies_no_call(audit):
    other = "from keys import key_for\ndef ship(order):\n    post(URL, headers={'Idempotency-Key': key_for(order)})\n"
    assert audit(cited_files("stripe") | {"ship.py": other}, declaring("keys.py:4"))


@pytest.mark.parametrize("target", WRITES)
@pytest.mark.parametrize("citation", ["pay.py:5", "pay.py:10", "pay.py:14", "pay.py:11 (in locate)"])
def test_citing_another_call_hides_nothing(audit, target, citation):
    found = audit(cited_files(target), declaring(citation))
    assert {(finding.file, f"'{target}'" in finding.message) for finding in found} == {("pay.py", True)}


@pytest.mark.parametrize("target", WRITES)
def test_a_cited_call_without_a_key_gets_the_retries_of_its_code(audit, target):
    (finding,) = audit(cited_files(target), declaring("pay.py:11", fields=""))
    assert finding.code == "PRM070"
    assert "'cards'" in finding.message


@pytest.mark.parametrize(("fields", "codes"), [(", idempotency: {key: order}", []), ("", ["PRM072"])])
def test_a_cited_job_is_not_drafted_again(audit, fields, codes):
    files = PYTHON | compose(web="celery -A tasks worker") | {"tasks.py": CELERY_TASK}
    found = audit(files, declaring("tasks.py:5", fields))
    assert [finding.code for finding in found] == codes
    assert not [finding for finding in found if "'stripe'" in finding.message]


def test_a_job_that_another_component_cites_is_still_reported(audit):
    files = PYTHON | compose(web="gunicorn web:app", jobs="celery -A tasks worker") | {"tasks.py": CELERY_TASK}
    (finding,) = audit(files, declaring("tasks.py:5", fields=""))
    assert "'cards'" in finding.message


@pytest.mark.parametrize(
    ("citation", "is_reported"), [("cards.py:7", False), ("cards.py:11", False), ("cards.py:14", True)]
)
def test_a_retrying_client_may_be_cited_at_its_write_or_its_policy(audit, citation, is_reported):
    source = client("json=order", more="\ndef locate(order):\n    return requests.get(MAPS)")
    assert (
        bool(audit(PYTHON | compose(web="gunicorn web:app") | {"cards.py": source}, declaring(citation))) == is_reported
    )


def test_a_job_may_be_cited_where_it_calls_its_helper(audit):
    task = "import till\n\n@app.task(autoretry_for=(Exception,))\ndef collect(order):\n    till.take(order)\n"
    till = "import stripe\ndef take(order):\n    stripe.Charge.create(amount=5)\n"
    files = PYTHON | compose(web="celery -A tasks worker") | {"tasks.py": task, "till.py": till}
    assert audit(files)
    assert not audit(files, declaring("tasks.py:5"))
