"""Workers, their queues, and retried jobs that move money."""

from __future__ import annotations

import datetime
from pathlib import Path

import pytest

from archlint.engine.reporting.causes import distinct_findings
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.plugin import INFO, WARNING

RUBY = {"Procfile": "worker: bundle exec sidekiq\n", "Gemfile": 'gem "sidekiq"\ngem "stripe"\ngem "good_job"\n'}
CELERY = {"Procfile": "worker: celery -A shop worker\n", "requirements.txt": "celery\ndramatiq\nstripe\n"}
DRAMATIQ = CELERY | {"Procfile": "worker: dramatiq shop.tasks\n"}
FLY = 'app = "shop"\n[http_service]\ninternal_port = 80\n'
ADAPTER = {"config/application.rb": "config.active_job.queue_adapter = :sidekiq\n"}
CHARGE = "Stripe::Charge.create(amount: 5, customer: id)"
PAY = "stripe.Charge.create(amount=5, customer=id)"
ACTOR = f"import stripe\nclass Pay(GenericActor):\n def perform(self):\n  {PAY}"
LIVE = "archlint: 1\nsystem: {name: shop, slo: 99.9%}\nfrom: auto\n"


def job(body=CHARGE, head="include Sidekiq::Job", parent="", **others):
    text = f"# für später\nclass PayJob{parent}\n  {head}\n  def perform(id)\n    {body}\n  end\nend\n"
    return RUBY | {"app/jobs/pay_job.rb": text} | {f"app/lib/{name}.rb": source for name, source in others.items()}


def active(head=""):
    return job(head=head, parent=" < ApplicationJob")


def hop(name, body):
    return f"class {name}\n  def self.go(id)\n    {body}\n  end\nend\n"


def task(body=PAY, options="autoretry_for=(Exception,)", head="import stripe", decorator="app.task", **others):
    text = f"{head}\n@{decorator}({options})\ndef pay(self, id):\n    " + body.replace("\n", "\n    ")
    files = {f"shop/{name}.py": source for name, source in (others | {"tasks": text}).items()}
    return (DRAMATIQ if "actor" in decorator else CELERY) | files


def keyed_task(key, before="", **more):
    return task(f"{before}\nstripe.Charge.create(amount=5, idempotency_key={key})", **more)


def keyed_job(key, before=""):
    return job(f"{before}\nStripe::Charge.create({{amount: 5}}, {{idempotency_key: {key}}})")


def retried_if(condition, before=f"charge = {PAY}"):
    return task(f"{before}\nif {condition}:\n  raise self.retry()", "bind=True")


REPEATED = {
    "a random key": keyed_task("'pay-' + str(uuid.uuid4())"),
    "a random key in a variable": keyed_task("key", "key = f'{id}-{uuid4().hex[:8]}'"),
    "a random key in Ruby": keyed_job("SecureRandom.hex(16)"),
    "a key with the time": keyed_job("key", 'key = "#{id}-#{Time.now.to_i}"'),
    "retry() without an error": retried_if("not ship(id)"),
    "retry() for a later answer": retried_if("answer.status_code > 499", f"{PAY}\nanswer = requests.post(URL)"),
    "default retries": job(),
    "the SDK is an indirect dependency": job() | {"Gemfile": 'gem "sidekiq"\ngem "stripe_event"'},
    "retries in a constant": job(head="include Sidekiq::Worker\nMOST = 3\nsidekiq_options retry: MOST"),
    "a parent is the job": job(head="", parent=" < Base", base="class Base\n include Sidekiq::Job\nend"),
    "a class turns retries on": job(head="include Sidekiq::Job\nsidekiq_options retry: 2")
    | {"config/sidekiq.yml": ":max_retries: 0"},
    "Active Job on Sidekiq": active() | ADAPTER,
    "retry_on under GoodJob": active("retry_on StandardError") | {"Procfile": "worker: good_job start"},
    "a mark after the call": job(f"return if paid?\n{CHARGE}\nBill.paid!(id)"),
    "a private method": job(f"collect\nend\ndef collect\n{CHARGE}"),
    "an instance in a variable": job(
        "till = Till.new\ntill.go(id)", till=f"class Till\ndef go(id)\n{CHARGE}\nend\nend"
    ),
    "a service object": job("A::Till.call(id)", till=f"module A\nclass Till\ndef call\n{CHARGE}\nend\nend\nend"),
    "two other files": job("A.go(id)", a=hop("A", "B.go(id)"), b=hop("B", CHARGE)),
    "a hash in a variable": job("given = {amount: 5}\ngiven[:confirm] = true\n::Stripe::PaymentIntent.create(given)"),
    "a hash from a method": job("Stripe::Transfer.create(given, {stripe_account: id})\nend\ndef given\n{amount: 5}"),
    "a part is refunded": job("Stripe::Refund.create(:charge => id, :amount => 5)"),
    "a client": job("client = Stripe::StripeClient.new(KEY)\nclient.v1.payouts.create({amount: 5})"),
    "only a declined card is rescued": job(f"{CHARGE}\nrescue Stripe::CardError\nnil"),
    "the error is raised again": job(f"{CHARGE}\nrescue => e\nraise"),
    "the save may fail": job(f"{CHARGE}\nBill.paid!(id)\nrescue Stripe::StripeError\nnil"),
    "the balance is only checked": job("return unless Stripe::Balance.retrieve\nStripe::Payout.create(amount: 5)"),
    "autoretry_for": task(),
    "a lost answer": task(options="autoretry_for=[stripe.error.APIConnectionError]"),
    "an error of the later save": task(f"{PAY}\nbill.save()", "autoretry_for=(OperationalError,)"),
    "retry()": task(f"try:\n  {PAY}\nexcept Exception as e:\n  raise self.retry(exc=e)", "bind=True"),
    "retry() of a later step": task(f"{PAY}\ntry:\n  mail()\nexcept MailError:\n  self.retry()", "bind=True"),
    "a base class": task(
        options="base=Again", head="import stripe\nclass Again(Task):\n  autoretry_for = (Exception,)"
    ),
    "an imported name": task("Transfer.create(amount=5)", head="from stripe import Transfer"),
    "another module": task("till.go(id)", head="from . import till", till=f"import stripe\ndef go(id):\n  {PAY}"),
    "a class with a client": task(
        "Till().go()",
        head="from shop.till import Till",
        till="import stripe\nclass Till:\n  def __init__(self):\n"
        "    self.api = stripe.StripeClient(KEY)\n  def go(self):\n    self.api.charges.create(params={'amount': 5})",
    ),
    "a dictionary": task("given = dict(amount=5, confirm=True)\nstripe.PaymentIntent.create(**given)"),
    "Dramatiq": task(options="", decorator="dramatiq.actor"),
    "a class of Celery": CELERY
    | {"tasks.py": f"import stripe\nclass Pay(Task):\n autoretry_for = (Exception,)\n def run(self):\n  {PAY}"},
    "a class of Dramatiq": DRAMATIQ | {"tasks.py": ACTOR},
    "a renamed class": task("Card.create(amount=5)", head="from stripe import Charge as Card"),
    "a key of None": task("stripe.Charge.create(amount=5, idempotency_key=None)"),
    "one lost answer is caught": task(f"try:\n  {PAY}\nexcept stripe.APIError:\n  pass"),
    "a wrapped error": task(f"try:\n  {PAY}\nexcept stripe.StripeError:\n  raise Unpaid()", "autoretry_for=[Unpaid]"),
    "the key of an account": job("Stripe::Charge.create({amount: 5}, ENV['ACCOUNT'])"),
    "a job run inline": job("A.perform_now(id)", a=f"class A\ndef perform(id)\n{CHARGE}\nend\nend"),
    "a client in a constant": job("API.charges.create({})", "include Sidekiq::Job\nAPI = Stripe::StripeClient.new"),
}
NOT_REPEATED = {
    "a random fallback": keyed_task("bill.key or 'pay-' + uuid4().hex"),
    "a random key that is stored": keyed_task("key", "key = cache.get_or_set(id, uuid4())"),
    "a random key for the first try": keyed_task("id", "if not id:\n  id = uuid4()"),
    "a random constant": keyed_task("RUN + id", head="import stripe\nRUN = uuid4().hex"),
    "a key of the day": keyed_job('"#{id}-#{Time.now.to_i / 86400}"'),
    "a random default of a parameter": keyed_job("id", "id ||= SecureRandom.uuid"),
    "retry() of a failed payment": retried_if("charge.get('status') == 'failed'"),
    "retry() of a recorded failure": retried_if("bill.failed", f"charge = {PAY}\nbill.record(charge)"),
    "retry() unless it is paid": retried_if("again", f"charge = {PAY}\nif charge.paid:\n  return"),
    "retry() polls after one payment": retried_if("not ship(id)", f"if not bill.paid:\n  {PAY}"),
    "retry() before the payment": task(f"if busy():\n  raise self.retry()\n{PAY}", "bind=True"),
    "dont_autoretry_for": task(options="autoretry_for=[Exception], dont_autoretry_for=[stripe.StripeError]"),
    "throws": task(options="throws=Exception", decorator="dramatiq.actor"),
    "Meta turns retries off": DRAMATIQ | {"tasks.py": ACTOR + "\n class Meta:\n  max_retries = 0"},
    "suppress": task(f"with suppress(Exception):\n  {PAY}"),
    "only a rate limit is raised": task(f"try:\n  {PAY}\nexcept RateLimitError:\n  raise\nexcept Exception:\n  pass"),
    "errors of Stripe are discarded": active("discard_on Stripe::StripeError") | ADAPTER,
    "a key": job("Stripe::Charge.create({amount: 5}, idempotency_key: id)"),
    "a key that is added": job("more = {}\nmore[:idempotency_key] = id\nStripe::Charge.create({amount: 5}, more)"),
    "a wrapper may pass a key": job("A.go(id)", a=hop("A", "Stripe::Charge.create({amount: 5}, id)")),
    "retry: false": job(head="include Sidekiq::Job\nsidekiq_options queue: :a, 'retry' => false"),
    "a parent turns retries off": job(parent=" < Base", base="class Base\n sidekiq_options retry: 0\nend"),
    "a concern turns them off": job(
        head="include Sidekiq::Job\ninclude Once",
        once="module Once\nincluded do\nsidekiq_options retry: false\nend\nend",
    ),
    "an initializer turns them off": job(start="Sidekiq.default_job_options = { 'retry' => false }"),
    "sidekiq.yml turns them off": job() | {"config/sidekiq.yml": ":max_retries: 0"},
    "another adapter": active()
    | ADAPTER
    | {"config/environments/production.rb": "config.active_job.queue_adapter = :async"},
    "discard_on": active("discard_on StandardError") | ADAPTER,
    "GoodJob without retry_on": active() | {"Procfile": "worker: good_job start"},
    "a full refund": job("Stripe::Refund.create(charge: id)"),
    "not confirmed": job("Stripe::PaymentIntent.create(amount: 5, confirm: false)"),
    "a model of that name": job("Charge.create(amount: 5)"),
    "the whole balance": job(
        "left = Stripe::Balance.retrieve.available\nStripe::Payout.create(amount: left[0].amount)"
    ),
    "the balance is passed on": job(
        "left = Stripe::Balance.retrieve\nA.go(left)", a=hop("A", "Stripe::Payout.create(amount: id)")
    ),
    "all errors are rescued": job(f"{CHARGE}\nBill.paid!(id)\nrescue => e\nlog(e)"),
    "a method that is not called": job(f"nil\nend\ndef collect\n{CHARGE}"),
    "three other files": job("A.go(id)", a=hop("A", "B.go(id)"), b=hop("B", "C.go(id)"), c=hop("C", CHARGE)),
    "cycles in Ruby": job("a = a\nperform(a.b)\nStripe::Charge.create(a)", parent=" < PayJob"),
    "broken Ruby": job("Stripe::Charge.create(id, ]] def class"),
    "a key in Python": task("stripe.Charge.create(amount=5, idempotency_key=id)"),
    "a key that is set later": task(
        "given = {'amount': 5}\ngiven.update(idempotency_key=id)\nstripe.Charge.create(**given)"
    ),
    "unknown keywords": task("stripe.Charge.create(amount=5, **id)"),
    "acks_late alone": task(options="acks_late=True"),
    "a rate limit": task(f"{PAY}\nbill.save()", "autoretry_for=(stripe.RateLimitError,)"),
    "an error before the call": task(f"try:\n  load()\nexcept Exception:\n  self.retry()\n{PAY}", "bind=True"),
    "all errors are caught": task(f"try:\n  {PAY}\nexcept Exception:\n  pass\nlogger.info('done')"),
    "a local name": task(head="from .models import stripe"),
    "another task is queued": task("other.delay(id)", head=f"import stripe\n@app.task\ndef other(id):\n  {PAY}"),
    "max_retries=0": task(options="max_retries=0", decorator="dramatiq.actor"),
    "cycles in Python": task(
        "a = a.b\na()\nA().c()\npay(id)\nstripe.Charge.create(**a)", head="import stripe\nclass A(A): pass"
    ),
    "broken Python": task(f"{PAY} )"),
}


@pytest.mark.tier("ci")
@pytest.mark.parametrize("case", [*REPEATED, *NOT_REPEATED])
def test_a_payment_is_drafted_only_where_a_retry_repeats_it(searched, case):
    worker = searched((REPEATED | NOT_REPEATED)[case]).finished.data["services"]["worker"]
    calls = [call for operation in worker.get("operations", {}).values() for call in operation["calls"]]
    assert worker["consumes"]
    assert [(call["to"], call["access"]) for call in calls] == [("stripe", "write")] * (case in REPEATED)


def test_a_payment_whose_retries_are_unknown_is_named_but_not_drafted(searched):
    imported = searched(task(options="autoretry_for=(Exception,), max_retries=settings.RETRIES"))
    assert "operations" not in imported.finished.data["services"]["worker"]
    assert [remark.origin.place.line for remark in imported.remarks if remark.kind == "doubtful-write"] == [4]


def duplicates(manifest=""):
    Path("archlint.yaml").write_text(LIVE + manifest)
    report = run(Request(paths=("archlint.yaml",), today=datetime.date(2026, 12, 24)))
    return [finding for finding in distinct_findings(report.findings) if finding.code.startswith("PRM07")]


def test_each_call_site_is_one_finding_at_its_line(searched):
    files = job(f"{CHARGE}\nStripe::Transfer.create(amount: 4)", "include Sidekiq::Job; sidekiq_options retry: 3")
    files["Procfile"] += "slow: bundle exec sidekiq -q slow\n"
    searched({name: "\ufeff" + text.replace("\n", "\r\n") for name, text in files.items()})
    found = duplicates()
    assert [(one.file, one.place.line) for one in found] == [("app/jobs/pay_job.rb", 5), ("app/jobs/pay_job.rb", 6)]
    assert {(one.severity, one.related[0].place.line) for one in found} == {(WARNING, 3)}
    assert "'PayJob' job creates a transfer" in found[1].message


def test_stated_harm_makes_a_payment_a_warning(searched):
    searched(job())
    (finding,) = duplicates("externals: {stripe: {duplicates: harmful}}")
    assert (finding.severity, finding.file) == (WARNING, "app/jobs/pay_job.rb")


def test_a_stated_guard_ends_the_finding(searched):
    searched(job())
    assert not duplicates("services: {worker: {operations: {PayJob: {calls: [{to: stripe, idempotency: natural}]}}}}")


@pytest.mark.parametrize(("stated", "warns"), [("{calls: [maps]}", False), ("{duplicates: harmful}", True)])
def test_other_jobs_warn_only_for_stated_harm(searched, stated, warns):
    searched(job("Mailer.hello(id)"))
    found = duplicates(f"services: {{worker: {stated}}}\nexternals: {{maps: {{}}}}")
    assert [one.severity > INFO for one in found] == [True] * warns


@pytest.mark.parametrize(
    ("files", "broker", "delivery"),
    [
        (RUBY, "sidekiq-queues", "at-least-once"),
        (RUBY | {"Procfile": "worker: bin/start-pgbouncer bundle exec sidekiq"}, "sidekiq-queues", "at-least-once"),
        (RUBY | {"config/sidekiq.yml": ":max_retries: 0"}, "sidekiq-queues", None),
        (RUBY | {"Procfile": "worker: bin/with-proxy bundle exec sidekiqswarm"}, "sidekiq-queues", "at-least-once"),
        (task() | {"Procfile": "worker: python manage.py celery worker"}, "celery-queues", "at-least-once"),
        (task(), "celery-queues", "at-least-once"),
        (task(options=""), "celery-queues", None),
        (DRAMATIQ | {"Procfile": "worker: python manage.py rundramatiq"}, "dramatiq-queues", "at-least-once"),
    ],
)
def test_a_queue_that_retries_delivers_at_least_once(searched, files, broker, delivery):
    assert searched(files).finished.data["brokers"][broker]["topics"]["worker"].get("delivery") == delivery


@pytest.mark.parametrize(
    ("others", "services"),
    [
        ({}, ["web", "worker"]),
        ({"compose.yaml": "services: {app: {build: .}}"}, ["web", "worker"]),
        ({"compose.yaml": "services: {app: {build: ., restart: always}}"}, ["app"]),
        ({"fly.toml": 'app = "shop"'}, ["shop"]),
        ({"fly.toml": FLY}, ["shop", "worker"]),
        ({"fly.toml": FLY + '[processes]\napp = "sidekiq & puma"'}, ["shop"]),
        ({"Procfile.production": "jobs: sidekiq", "Procfile.dev": "watch: guard"}, ["jobs"]),
        ({"Procfile": "web: python manage.py runserver\nworker: celery worker"}, []),
        ({"examples/Procfile": "demo: puma"}, ["web", "worker"]),
    ],
)
def test_a_procfile_counts_where_nothing_else_deploys(searched, others, services):
    procfile = {"Procfile": "release: rake db:migrate\n# old: clock\nweb: puma\nworker: sidekiq\n"}
    assert list(searched(procfile | others).finished.data.get("services", {})) == services


@pytest.mark.parametrize("in_base", range(3))
def test_kamal_is_recognised_with_its_destination(searched, in_base):
    lines = ["image: shop/desk\n", "service: desk\n", "servers: [192.0.2.1]\n"]
    files = {"config/deploy.yml": "".join(lines[:in_base]), "config/deploy.production.yml": "".join(lines[in_base:])}
    assert searched(files).finished.data["services"]["desk-web"]["replicas"] == 1


@pytest.mark.parametrize(
    ("command", "consumes", "processes"),
    [("worker", True, 4), ("multi start a b", True, None), ("multi stop a b", False, None)],
)
def test_the_workers_of_celery_multi_are_not_counted_as_one(searched, command, consumes, processes):
    files = task("ship(id)", celery="from celery import Celery\napp = Celery()")
    files |= {"Procfile": f"worker: celery -A shop {command} -P prefork -c 4"}
    worker = searched(files).finished.data["services"]["worker"]
    assert ("consumes" in worker, worker.get("processes")) == (consumes, processes)
    assert worker.get("capacity", {}).get("concurrency") == processes
