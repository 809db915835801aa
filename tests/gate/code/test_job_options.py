"""A job's new, unknown option needs a review if the job writes without a key, and never ends a block."""

import pytest

from archlint.source_code.syntax.nodes import OutOfStepsError
from tests.support.gate.repository import commit, write
from tests.support.gate.running import report_of

pytestmark = [pytest.mark.usefixtures("repository"), pytest.mark.tier("ci")]

BLOCKS = "blocks"
ASKS = "asks"
PASSES = "passes"
MANIFEST = "archlint: 1\nsystem: {name: shop}\nservices:\n  web: {timeout: 30s}\n"

# Each application has a job that pays, and runs once. An edit fills the slots, such as «member».
CELERY = {
    "shop/tasks.py": """import stripe
from shop.base import Audited
«top»

«decorator»
@app.task(bind=True, base=Audited, «option»)
def collect(self, fee):
    «body»
    stripe.Charge.create(amount=fee.cents, «key»)


@app.task(«other»)
def remind(fee):
    collect.apply_async((fee,), «near»)
    remind.apply_async((fee,), «other_enqueue»)
""",
    "shop/base.py": "from celery import Task\n\n\nclass Audited(Task):\n    abstract = True\n    «parent»\n",
    "shop/views.py": """from shop import tasks


def pay(fee):
    tasks.collect.apply_async(
        (fee,),
        «enqueue»
    )
    tasks.collect.s(fee)«chain».delay()
""",
}
DRAMATIQ = {
    "tasks.py": """import dramatiq
import stripe


@dramatiq.actor(max_retries=0, «option»)
def collect(fee):
    stripe.Charge.create(amount=fee.cents, «key»)
""",
    "views.py": "from tasks import collect\n\n\ndef pay(fee):\n    collect.send_with_options(args=(fee,), «enqueue»)\n",
}
RUBY_JOB = """
  «member»

  def perform(cents)
    «body»
    Stripe::Charge.create({ amount: cents }«key»)
  end

  private

  «private»
end
"""
SIDEKIQ = {
    "app/jobs/collect_job.rb": "class CollectJob\n  include Sidekiq::Job\n  include Audited\n"
    f"  sidekiq_options retry: false«option»{RUBY_JOB}",
    "app/jobs/audited.rb": "module Audited\n  extend ActiveSupport::Concern\n  included do\n    «parent»\n  end\nend\n",
    "app/sale.rb": "class Sale\n  def pay\n    CollectJob«enqueue».perform_async(cents)\n  end\nend\n",
}
ACTIVE_JOB = {
    "app/jobs/collect_job.rb": f"class CollectJob < ApplicationJob{RUBY_JOB}",
    "app/jobs/application_job.rb": "class ApplicationJob < ActiveJob::Base\n  «parent»\nend\n",
    "app/sale.rb": "class Sale\n  def pay\n    CollectJob«enqueue».perform_later(cents)\n  end\nend\n",
}
LARAVEL = {
    "app/Jobs/Collect.php": """<?php
namespace App\\Jobs;
«top»
«attribute»
class Collect extends Audited implements ShouldQueue«interface»
{
    use Queueable;
    «member»

    public function __construct(public int $cents«parameter»)
    {
        «constructor»
    }

    public function handle(): void
    {
        «body»
        \\Stripe\\Charge::create(['amount' => $this->cents]«key»);
    }
}
""",
    "app/Jobs/Audited.php": """<?php
«parent_attribute»
abstract class Audited implements ShouldQueue
{
    «parent»
}
""",
    "app/Sale.php": """<?php
class Sale
{
    public function pay()
    {
        Collect::dispatch(5)
            «enqueue»;
        dispatch((new Collect(5))«instance»);
    }
}
""",
    "bootstrap/app.php": """<?php
return Application::configure()->withExceptions(function (Exceptions $exceptions) {
    «handler»
})->create();
""",
    "Procfile": "worker: php artisan queue:work --queue=slow --tries=3\n",
}
PRODUCER = """import { Queue } from "bullmq";
«top»
const queue = new Queue("fees", { connection, defaultJobOptions: { «default» } });
const mails = new Queue("mails", { «other» });
export const collect = (cents) =>
  queue.add("collect", { cents, «data» }, {
    «enqueue»
  });
"""
BULLMQ = {
    "worker.ts": """import { Worker } from "bullmq";
import Stripe from "stripe";
const stripe = new Stripe(process.env.KEY);
new Worker("fees", async (job) => {
  await stripe.charges.create({ amount: job.data.cents }«key»);
}, { connection, «option» });
""",
    "producer.ts": PRODUCER,
}
NEST = {
    "worker.ts": """import Stripe from "stripe";
const stripe = new Stripe(process.env.KEY);
«decorator»
@Processor("fees", { «option» })
export class Fees extends WorkerHost {
  async process(job) {
    await stripe.charges.create({ amount: job.data.cents }«key»);
  }
}
""",
    "producer.ts": PRODUCER,
}
ASYNQ = {
    "jobs/collect.go": """package jobs

import "github.com/stripe/stripe-go/v80/charge"

func Register(mux *asynq.ServeMux) { mux.HandleFunc(TypeCollect, HandleCollect) }

func NewCollect() *asynq.Task { return asynq.NewTask(TypeCollect, nil, asynq.MaxRetry(0)«option») }

func HandleCollect(ctx context.Context, task *asynq.Task) error {
	params := &stripe.ChargeParams{Amount: stripe.Int64(5)}
	«key»
	_, err := charge.New(params)
	return err
}
""",
    "web/pay.go": "package web\n\nfunc Pay() {\n\tclient.Enqueue(jobs.NewCollect()«enqueue»)\n}\n",
}
APPLICATIONS = {
    "celery": (CELERY, "idempotency_key=fee.id"),
    "dramatiq": (DRAMATIQ, "idempotency_key=fee.id"),
    "sidekiq": (SIDEKIQ, ", { idempotency_key: jid }"),
    "active-job": (ACTIVE_JOB, ", { idempotency_key: job_id }"),
    "laravel": (LARAVEL, ", ['idempotency_key' => $this->id]"),
    "bullmq": (BULLMQ, ", { idempotencyKey: job.id }"),
    "nest": (NEST, ", { idempotencyKey: job.id }"),
    "asynq": (ASYNQ, 'params.SetIdempotencyKey("fee")'),
}
UNKNOWN = [
    ("celery", {"option": "wobble=3"}),
    ("celery", {"option": "**WOBBLE"}),
    ("celery", {"option": "**WOBBLE", "top": "WOBBLE = {'wobble': 3}"}),
    ("celery", {"option": "retry_on_worker_lost=True"}),
    ("celery", {"decorator": "@wobble"}),
    ("celery", {"decorator": "@retry(times=3)"}),
    ("celery", {"parent": "wobble = 3"}),
    ("celery", {"parent": "def wobble(self): return 3"}),
    ("celery", {"enqueue": "wobble=3,"}),
    ("celery", {"near": "wobble=3"}),
    ("celery", {"chain": ".set(wobble=3)"}),
    ("dramatiq", {"option": "wobble=3"}),
    ("dramatiq", {"enqueue": "wobble=3"}),
    ("sidekiq", {"option": ", wobble: 3"}),
    ("sidekiq", {"option": ", **WOBBLE"}),
    ("sidekiq", {"member": "wobble 3"}),
    ("sidekiq", {"member": "wobble"}),
    ("sidekiq", {"member": "include Wobble"}),
    ("sidekiq", {"member": "self.wobble = 3"}),
    ("sidekiq", {"member": "def wobble = 3"}),
    ("sidekiq", {"parent": "wobble 3"}),
    ("sidekiq", {"enqueue": ".set(wobble: 3)"}),
    ("active-job", {"member": "wobble_on Timeout::Error, times: 3"}),
    ("active-job", {"member": "retry_on Timeout::Error, attempts: 1, wobble: 3"}),
    ("active-job", {"member": "around_perform { |job, block| wobble(&block) }"}),
    ("active-job", {"member": "self.queue_adapter = :wobble"}),
    ("active-job", {"parent": "wobble 3"}),
    ("active-job", {"enqueue": ".set(wobble: 3)"}),
    ("laravel", {"attribute": "#[Wobble(3)]"}),
    ("laravel", {"attribute": "#[Timeout(3), Wobble]"}),
    ("laravel", {"member": "public $wobble = 3;"}),
    ("laravel", {"member": "public function wobble() { return 3; }"}),
    ("laravel", {"member": "public $wobble = 3;", "body": "$wobble = 1; // wobble"}),
    ("laravel", {"member": "use Wobble;"}),
    ("laravel", {"interface": ", ShouldWobble"}),
    ("laravel", {"constructor": "$this->wobble = 3;"}),
    ("laravel", {"constructor": "$this->tries = 3;"}),
    ("laravel", {"constructor": "$this->wobble(3);"}),
    ("laravel", {"parent": "public $wobble = 3;"}),
    ("laravel", {"parent_attribute": "#[Wobble]"}),
    ("laravel", {"enqueue": "->wobble(3)"}),
    ("laravel", {"instance": "->wobble(3)"}),
    ("bullmq", {"option": "wobble: 3"}),
    ("bullmq", {"default": "wobble: 3"}),
    ("bullmq", {"enqueue": "wobble: 3,"}),
    ("bullmq", {"enqueue": "...wobble,"}),
    ("nest", {"option": "wobble: 3"}),
    ("nest", {"decorator": "@Wobble(3)"}),
    ("asynq", {"option": ", asynq.Wobble(3)"}),
    ("asynq", {"enqueue": ", asynq.Wobble(3)"}),
    ("asynq", {"enqueue": ", wobble..."}),
]
HARMLESS = [
    ("celery", {"option": "queue='fees', priority=3, time_limit=60, max_retries=3"}),
    ("celery", {"option": "**SHARED", "top": "SHARED = {'queue': 'fees'}", "decorator": "@transaction.atomic"}),
    ("celery", {"other": "wobble=3", "other_enqueue": "wobble=3"}),
    ("celery", {"enqueue": "retry=True, kwargs={'wobble': 3},", "chain": ".set(queue='fees')"}),
    ("celery", {"body": "wobble(fee)"}),
    ("dramatiq", {"option": "queue_name='fees'", "enqueue": "delay=5"}),
    ("sidekiq", {"option": ", queue: :fees, tags: ['a']", "enqueue": ".set(queue: :slow)"}),
    ("sidekiq", {"member": "LIMIT = 3\n  def wobble = LIMIT", "body": "wobble", "private": "def other = 3"}),
    ("active-job", {"member": "queue_as :fees\n  discard_on Gone", "enqueue": ".set(wait: 5.minutes)"}),
    ("laravel", {"attribute": "#[Queue('fees'), Timeout(5)]", "member": "use Batchable;\n    public $timeout = 5;"}),
    ("laravel", {"member": "public function wobble() { return 3; }", "body": "$this->wobble();"}),
    ("laravel", {"member": "private $wobble = 3;\n    public function tags() { return ['a']; }"}),
    ("laravel", {"parameter": ", $note", "constructor": "$this->note = $note; $this->onQueue('fees');"}),
    ("laravel", {"enqueue": "->onQueue('fees')->delay(now()->addMinutes(5))", "interface": ", ShouldBeUnique"}),
    ("bullmq", {"option": "concurrency: 3", "enqueue": "priority: 1, backoff: { type: 'fixed' },"}),
    ("bullmq", {"data": "wobble: 3", "other": "wobble: 3"}),
    ("nest", {"option": "concurrency: 3"}),
    ("asynq", {"option": ', asynq.Queue("fees")', "enqueue": ", asynq.ProcessIn(time.Minute)"}),
]
RETRIED = "autoretry_for=(Exception,)"
TRIES = "public $tries = 3;"
KNOWN = [
    ("celery", {"option": f"{RETRIED}, wobble=0"}, BLOCKS),
    ("celery", {"option": f"{RETRIED}, **WOBBLE"}, BLOCKS),
    ("celery", {"option": f"{RETRIED}, wobble={{'max_retries': 0}}"}, BLOCKS),
    ("active-job", {"member": "retry_on StandardError, wobble: { attempts: 1 }"}, BLOCKS),
    ("bullmq", {"enqueue": "attempts: 3, wobble: { attempts: 1 },"}, BLOCKS),
    ("bullmq", {"enqueue": "attempts: 3,", "option": "maxStartedAttempts: 1"}, PASSES),
    ("bullmq", {"enqueue": "attempts: 3,", "option": "maxStartedAttempts: 2"}, BLOCKS),
    ("bullmq", {"enqueue": "attempts: 3,", "option": "maxStartedAttempts: 0"}, BLOCKS),
    ("bullmq", {"enqueue": "attempts: 3, maxStartedAttempts: 1,"}, BLOCKS),
    ("nest", {"enqueue": "attempts: 3,", "option": "maxStartedAttempts: 1"}, PASSES),
    ("laravel", {"member": TRIES, "attribute": "#[Wobble(1)]"}, BLOCKS),
    ("laravel", {"attribute": "#[WobbleTries(1), Tries(3)]"}, BLOCKS),
    ("laravel", {"attribute": "#[RetryFor(minutes: 5)]", "member": "public $tries = 1;"}, BLOCKS),
    ("laravel", {"attribute": "#[Again(3)]", "top": "use Illuminate\\Queue\\Attributes\\Tries as Again;"}, BLOCKS),
    ("laravel", {"attribute": "#[Tries(3)]", "member": "public $tries = 1;"}, BLOCKS),
    ("laravel", {"attribute": "#[Tries(3)]", "member": "public function tries() { return 1; }"}, PASSES),
    ("laravel", {"parent_attribute": "#[Tries(3)]"}, BLOCKS),
    ("laravel", {"parent_attribute": "#[Tries(3)]", "member": "public $tries = 1;"}, PASSES),
    ("laravel", {"attribute": "#[Tries(tries: 3), MaxExceptions(1)]"}, PASSES),
    ("laravel", {"attribute": "#[Tries(3), MaxExceptions(2)]"}, BLOCKS),
    ("laravel", {"member": f"{TRIES} function maxExceptions() {{ return 1; }}"}, BLOCKS),
    ("laravel", {"attribute": "#[Queue('slow')]"}, BLOCKS),
    ("laravel", {"member": TRIES, "handler": "$exceptions->dontRetry([ApiErrorException::class]);"}, PASSES),
    ("laravel", {"member": TRIES, "handler": "$exceptions->dontRetry(\\Throwable::class);"}, PASSES),
    ("laravel", {"member": TRIES, "handler": "$exceptions->dontRetry([CardException::class]);"}, BLOCKS),
]


def filled(files: dict[str, str], slots: dict[str, str]) -> dict[str, str]:
    def fill(text: str) -> str:
        first, *rest = text.split("«")
        return first + "".join(slots.get(slot, "") + after for slot, after in (part.split("»") for part in rest))

    return {path: fill(text) for path, text in files.items()}


def verdict(archlint, base: dict[str, str], head: dict[str, str], *options: str) -> str:
    commit({"archlint.yaml": MANIFEST} | base)
    write(head)
    report = report_of(archlint, *options)
    if any(finding["code"].startswith("CHG") and not finding["suppressed"] for finding in report["findings"]):
        return BLOCKS
    return ASKS if report["since"].get("code") else PASSES


def after_edit(archlint, name: str, base: dict[str, str], head: dict[str, str]) -> str:
    files, _ = APPLICATIONS[name]
    return verdict(archlint, filled(files, base), filled(files, base | head))


@pytest.mark.parametrize(("name", "slots"), UNKNOWN, ids=str)
def test_an_unknown_option_needs_a_review(archlint, name, slots):
    assert after_edit(archlint, name, {}, slots) == ASKS


@pytest.mark.parametrize(("name", "slots"), HARMLESS, ids=str)
def test_a_harmless_edit_passes(archlint, name, slots):
    assert after_edit(archlint, name, {}, slots) == PASSES


@pytest.mark.parametrize(("name", "slots", "expected"), KNOWN, ids=str)
def test_only_an_option_that_is_known_to_stop_retries_ends_a_block(archlint, name, slots, expected):
    assert after_edit(archlint, name, {}, slots) == expected


@pytest.mark.parametrize(("name", "slots"), dict(UNKNOWN[::-1]).items(), ids=str)
class TestAnUnknownOption:
    def test_passes_with_a_key(self, archlint, name, slots):
        assert after_edit(archlint, name, {"key": APPLICATIONS[name][1]}, slots) == PASSES

    def test_needs_a_review_if_it_changes(self, archlint, name, slots):
        changed = {slot: text.replace("3", "4") for slot, text in slots.items()}
        assert after_edit(archlint, name, slots, changed) == ASKS

    def test_passes_if_it_is_removed(self, archlint, name, slots):
        assert after_edit(archlint, name, slots, dict.fromkeys(slots, "")) == PASSES

    def test_passes_if_its_job_is_renamed(self, archlint, name, slots):
        base = filled(APPLICATIONS[name][0], slots)
        head = {path: text.replace("ollect", "ollectFee").replace("\n", "\n\n") for path, text in base.items()}
        assert verdict(archlint, base, head) == PASSES


def test_a_job_that_is_already_retried_is_asked_about(archlint):
    assert after_edit(archlint, "laravel", {"member": TRIES}, {"attribute": "#[Wobble]"}) == ASKS


def test_a_new_job_is_asked_about(archlint):
    assert verdict(archlint, {}, filled(LARAVEL, {"attribute": "#[Wobble]"})) == ASKS


def test_a_base_class_of_another_package_needs_a_review(archlint):
    base = filled(CELERY, {})
    head = {"shop/tasks.py": base["shop/tasks.py"].replace("base=Audited", "base=Wobble")}
    assert verdict(archlint, base, head) == ASKS


def test_an_ignore_comment_above_the_option_ends_the_review(archlint):
    head = filled(LARAVEL, {"attribute": "// archlint: ignore[CHG011] it only names a metric\n#[Wobble]"})
    assert verdict(archlint, filled(LARAVEL, {}), head, "--allow-new-ignores") == PASSES


CITING = """archlint: 1
system: {{name: shop}}
services:
  worker:
    consumes: [{{from: queue/fees, max_deliveries: {}}}]
    origins:
      consumes[queue/fees].max_deliveries: read {}
brokers:
  queue: {{technology: redis, topics: {{fees: {{}}}}}}
"""
PHP = "<?php\n«attribute»\nclass Sync extends Base\n{\n  public $tries = 2;\n  «member»\n  function handle() {}\n}\n"
PYTHON = "@app.task(\n    max_retries=1,\n    «option»\n)\ndef sync(fee):\n    «body»\n    fee.sync()\n"
RUBY = "class SyncJob < Base\n  sidekiq_options retry: 1\n  «member»\n  def perform = sync\nend\n"
SCRIPT = "export function sync(fee) {\n  return queue.add('sync', fee, {\n    attempts: 2,\n    «option»\n  });\n}\n"


@pytest.mark.parametrize(
    ("cited", "code", "slots", "expected"),
    [
        ("Sync.php:5", PHP, {"member": "function retryUntil() { return now()->addHour(); }"}, ASKS),
        ("Sync.php:5", PHP, {"member": "public $wobble = 3;"}, ASKS),
        ("Sync.php:5", PHP, {"attribute": "#[RetryFor(60)]"}, ASKS),
        ("Sync.php:5", PHP, {"attribute": "#[Wobble]"}, ASKS),
        ("Sync.php:5", PHP, {"attribute": "#[Queue('a')]", "member": "public $timeout = 3;"}, PASSES),
        ("sync.py:2", PYTHON, {"option": "wobble=3,"}, ASKS),
        ("sync.py:2", PYTHON, {"option": "queue='a',", "body": "wobble(fee)"}, PASSES),
        ("sync_job.rb:2", RUBY, {"member": "sidekiq_options wobble: 3"}, ASKS),
        ("sync_job.rb:2", RUBY, {"member": "sidekiq_options queue: :a"}, PASSES),
        ("sync.ts:3", SCRIPT, {"option": "wobble: 3,"}, ASKS),
        ("sync.ts:3", SCRIPT, {"option": "priority: 3,"}, PASSES),
    ],
)
def test_a_new_sibling_of_a_cited_limit(archlint, cited, code, slots, expected):
    files = {cited.partition(":")[0]: code}
    base = filled(files, {}) | {"archlint.yaml": CITING.format(2, cited)}
    assert verdict(archlint, base, filled(files, slots)) == expected


@pytest.mark.parametrize(
    ("body", "option", "expected"),
    [
        ("requests.post(URL, json=fee)", "wobble=3", ASKS),
        ("requests.post(URL, json=fee)", "queue='a'", PASSES),
        ("requests.post(URL, json=fee, headers={'Idempotency-Key': fee.id})", "wobble=3", PASSES),
        ("requests.get(URL)", "wobble=3", PASSES),
    ],
)
def test_another_write_in_code_that_a_manifest_describes(archlint, body, option, expected):
    files = {"sync.py": PYTHON, "send.py": f"@app.task(«other»)\ndef send(fee):\n    {body}\n"}
    base = filled(files, {}) | {"archlint.yaml": CITING.format(2, "sync.py:2")}
    assert verdict(archlint, base, filled(files, {"other": option})) == expected


RENEWALS = 'import { Queue } from "bullmq";\nexport const renewals = new Queue("fees");\n'


@pytest.mark.parametrize(("option", "expected"), [("wobble: 3", ASKS), ("attempts: 3", BLOCKS), ("delay: 3", PASSES)])
@pytest.mark.parametrize(
    "call",
    [
        'renewals.add("collect", { cents }, { «option» })',
        'renewals.add(\n    "collect",\n    { cents },\n    {\n      «option»\n    },\n  )',
        'renewals.add("collect", {\n    cents,\n  }, {\n    «option»\n  })',
        'renewals.addBulk([{ name: "collect", data: { cents }, opts: { «option» } }])',
    ],
)
def test_a_queue_with_any_name(archlint, call, option, expected):
    producer = f'import {{ renewals }} from "./jobs";\nexport async function pay(cents) {{\n  await {call};\n}}\n'
    files = {"worker.ts": BULLMQ["worker.ts"], "jobs.ts": RENEWALS, "pay.ts": producer}
    assert verdict(archlint, filled(files, {}), filled(files, {"option": option})) == expected


HORIZON = "<?php\nreturn [\n  'environments' => [\n    '{}' => ['one' => [\n      «new»\n    ]],\n  ],\n];\n"
QUEUE = "<?php\nreturn [\n  'connections' => [\n    'redis' => [\n      «new»\n    ],\n  ],\n];\n"
UPDATE = "app = Celery()\napp.conf.update(\n    timezone='UTC',\n    «new»\n)\n"
DEFAULTS = "Sidekiq.default_job_options = {\n  'backtrace' => true,\n  «new»\n}\n"
GLOBAL = [
    ("celery", "shop/celery.py", UPDATE, "task_wobble=3,", ASKS),
    ("celery", "shop/celery.py", UPDATE, "broker_transport_options={'visibility_timeout': 3},", ASKS),
    ("celery", "shop/celery.py", UPDATE, "**load(),", ASKS),
    ("celery", "shop/celery.py", UPDATE, "task_serializer='json', task_time_limit=3, result_expires=3,", PASSES),
    ("celery", "shop/celery.py", "app = Celery()\n«new»\n", "app.conf.task_wobble = 3", ASKS),
    ("celery", "shop/celery.py", "app = Celery()\n«new»\n", "app.conf['task_wobble'] = 3", ASKS),
    ("celery", "shop/celery.py", "app = Celery()\n«new»\n", "app.conf.beat_schedule = {'a': {'wobble': 3}}", PASSES),
    ("celery", "shop/settings.py", "DEBUG = False\n«new»\n", "CELERY_TASK_WOBBLE = 3", ASKS),
    ("celery", "shop/settings.py", "DEBUG = False\n«new»\n", "CELERY_TASK_ACKS_LATE = True\nWOBBLE = 3", PASSES),
    ("celery", "shop/settings.py", "DEBUG = False\n«new»\n", "CELERY_BROKER_URL = env('BROKER')", PASSES),
    ("celery", "shop/local.py", "DEBUG = False\n«new»\n", "CELERY_TASK_WOBBLE = 3", PASSES),
    ("celery", "celeryconfig.py", "timezone = 'UTC'\n«new»\n", "worker_wobble = 3", ASKS),
    ("sidekiq", "config/initializers/jobs.rb", DEFAULTS, "'wobble' => 3,", ASKS),
    ("sidekiq", "config/initializers/jobs.rb", DEFAULTS, "'queue' => 'fees',", PASSES),
    ("sidekiq", "config/initializers/jobs.rb", "«new»\n", "Sidekiq.default_job_options['wobble'] = 3", ASKS),
    ("sidekiq", "config/initializers/jobs.rb", "«new»\n", "Sidekiq.default_job_options.merge!(wobble: 3)", ASKS),
    ("laravel", "config/horizon.php", HORIZON.format("production"), "'wobble' => 3,", ASKS),
    ("laravel", "config/horizon.php", HORIZON.format("production"), "'maxProcesses' => 3, 'timeout' => 3,", PASSES),
    ("laravel", "config/horizon.php", HORIZON.format("local"), "'wobble' => 3,", PASSES),
    ("laravel", "config/queue.php", QUEUE, "'wobble' => 3,", ASKS),
    ("laravel", "config/queue.php", QUEUE, "'block_for' => 3, 'retry_after' => 90,", PASSES),
]


@pytest.mark.parametrize(("name", "path", "code", "new", "expected"), GLOBAL)
def test_a_global_setting(archlint, name, path, code, new, expected):
    files = APPLICATIONS[name][0] | {path: code}
    assert verdict(archlint, filled(files, {}), filled(files, {"new": new})) == expected


def test_a_global_setting_passes_with_a_key(archlint):
    files = CELERY | {"shop/celery.py": UPDATE}
    keyed = {"key": APPLICATIONS["celery"][1]}
    assert verdict(archlint, filled(files, keyed), filled(files, keyed | {"new": "task_wobble=3,"})) == PASSES


@pytest.mark.parametrize(
    ("name", "slot", "old", "new", "expected"),
    [
        ("celery", "option", "acks_late=True, ", "time_limit=3", PASSES),
        ("celery", "option", "acks_late=True, acks_on_timeout=False, ", "time_limit=3", ASKS),
        ("celery", "option", "autoretry_for=(SoftTimeLimitExceeded,), ", "soft_time_limit=3", ASKS),
        ("celery", "option", "autoretry_for=(RateLimitError,), ", "soft_time_limit=3", PASSES),
        ("celery", "option", f"{RETRIED}, ", "soft_time_limit=3", PASSES),  # an existing risk
        ("celery", "enqueue", "", "eta=fee.due,", ASKS),
        ("laravel", "member", f"{TRIES} public $maxExceptions = 1; ", "public $timeout = 300;", ASKS),
        ("laravel", "member", "public $timeout = 300; ", f"{TRIES} public $maxExceptions = 1;", PASSES),
        ("asynq", "option", "", ", asynq.Timeout(time.Minute)", PASSES),
    ],
)
def test_a_timeout_needs_a_review_if_it_may_cause_an_attempt(archlint, name, slot, old, new, expected):
    assert after_edit(archlint, name, {slot: old}, {slot: old + new}) == expected


@pytest.fixture(params=["jobs.options.OptionReader.of_job", "detector._rules_around"])
def unreadable(request, monkeypatch):
    def fail(*_):
        raise OutOfStepsError

    monkeypatch.setattr(f"archlint.source_code.retries.{request.param}", fail)


@pytest.mark.usefixtures("unreadable")
@pytest.mark.parametrize(
    ("name", "base", "head", "expected"),
    [
        *((name, {}, slots, ASKS) for name, slots in dict(UNKNOWN).items()),
        *((name, {}, slots, ASKS) for name, slots in dict(UNKNOWN[::-1]).items()),
        ("sidekiq", {}, {"member": "sidekiq_options retry: 0"}, ASKS),
        ("sidekiq", {"member": "sidekiq_options retry: 0"}, {"member": ""}, ASKS),
        ("sidekiq", {"key": APPLICATIONS["sidekiq"][1]}, {"option": ", wobble: 3"}, PASSES),
        ("sidekiq", {}, {"body": "wobble(cents)"}, PASSES),
        ("celery", {}, {"body": "wobble(fee)"}, PASSES),
    ],
    ids=str,
)
def test_a_job_whose_options_cannot_be_read(archlint, name, base, head, expected):
    assert after_edit(archlint, name, base, head) == expected


@pytest.mark.parametrize("unreadable", ["jobs.options.OptionReader.of_job"], indirect=True)
@pytest.mark.parametrize(
    ("cited", "code", "slots", "expected"),
    [
        ("Sync.php:5", PHP, {"member": "public $wobble = 3;"}, ASKS),
        ("sync.py:2", PYTHON, {"option": "wobble=3,"}, ASKS),
        ("sync.py:2", PYTHON, {"body": "wobble(fee)"}, PASSES),
    ],
)
def test_a_cited_limit_whose_siblings_cannot_be_read(archlint, unreadable, cited, code, slots, expected):
    test_a_new_sibling_of_a_cited_limit(archlint, cited, code, slots, expected)
