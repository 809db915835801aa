"""A retried write is blocked, reviewed or safe by the values that its guards, keys and retry options have."""

import textwrap
from pathlib import Path

import pytest
import yaml

from tests.support.retry_programs import detect

ROWS = yaml.load(Path(__file__).with_name("jobs.yaml").read_text(encoding="utf-8"), yaml.CSafeLoader)

CELERY = """import stripe
from shop.models import Order, Payment, Status
<beside>

<options>
def collect(order_id):
    <load>
<body>
"""
SIDEKIQ = """class PayJob
  include Sidekiq::Job
  <options>
  def perform(id)
    <load>
<body>
  end
  <beside>
end
"""
BULLMQ = """import { Worker, Queue } from "bullmq";
import Stripe from "stripe";
const stripe = new Stripe(process.env.KEY);
const queue = new Queue("fees", { defaultJobOptions: { attempts: 3 } });
export const enqueue = (id, opts) => <enqueue>;
new Worker("fees", async (job) => {
    <load>
<body>
});
"""
LARAVEL = """<?php
class Pay implements ShouldQueue {
  <options>
  public function handle(): void {
    <load>
<body>
  }
}
"""
ASYNQ = """package tasks
import "github.com/stripe/stripe-go/v76/charge"
<beside>
func (h *Handler) HandlePay(ctx context.Context, t *asynq.Task) error {
    id := string(t.Payload())
    <load>
<body>
    return nil
}
"""
SPRING = """import com.stripe.model.Charge;
class Fees {
  <options>
  public void collect(long id) throws Exception {
    <load>
<body>
  }
}
"""
POLLY = """using Polly;
using Stripe;
public class Fees(ChargeService charges, Db db) {
  public Task Collect(long id) => Policy.Handle<Exception>().RetryAsync(3).ExecuteAsync(async () => {
    <load>
<body>
  });
}
"""
JOBS = {
    "celery": {
        "files": {"shop/tasks.py": CELERY, "shop/models.py": "<model>"},
        "options": "@shared_task(autoretry_for=(Exception,))",
        "load": "order = Order.objects.get(pk=order_id)",
        "pay": "stripe.Charge.create(amount=order.cents)",
    },
    "sidekiq": {
        "files": {"app/jobs/pay_job.rb": SIDEKIQ, "app/models/order.rb": "<model>"},
        "load": "order = Order.find(id)",
        "pay": "Stripe::Transfer.create(amount: order.cents)",
    },
    "bullmq": {
        "files": {"worker.ts": BULLMQ},
        "enqueue": 'queue.add("pay", { id })',
        "load": "const order = await prisma.order.findUnique({ where: { id: job.data.id } });",
        "pay": "await stripe.charges.create({ amount: order.cents });",
    },
    "laravel": {
        "files": {"app/Jobs/Pay.php": LARAVEL},
        "options": "public $tries = 3;",
        "load": "$order = Order::findOrFail($this->id);",
        "pay": "\\Stripe\\Charge::create(['amount' => $order->cents]);",
    },
    "asynq": {
        "files": {"tasks/pay.go": ASYNQ},
        "load": "order, _ := h.store.GetOrder(ctx, id)",
        "pay": "if _, err := charge.New(&stripe.ChargeParams{Amount: &order.Cents}); err != nil { return err }",
    },
    "spring": {
        "files": {"Fees.java": SPRING},
        "options": "@Retryable",
        "load": "Order order = orders.findById(id).orElseThrow();",
        "pay": "Charge.create(ChargeCreateParams.builder().setAmount(order.getCents()).build());",
    },
    "polly": {
        "files": {"Fees.cs": POLLY},
        "load": "var order = await db.Orders.FindAsync(id);",
        "pay": "await charges.CreateAsync(new ChargeCreateOptions { Amount = order.Cents });",
    },
}


def files_of(row: dict) -> dict[str, str]:
    parts = JOBS[row["id"].partition("-")[0]] | row
    parts["body"] = textwrap.indent(parts["body"].replace("PAY", parts["pay"]), "    ")
    files = parts["files"]
    for name in ("options", "beside", "enqueue", "load", "model", "body"):
        files = {path: text.replace(f"<{name}>", parts.get(name, "")) for path, text in files.items()}
    return files


@pytest.mark.tier("ci")
@pytest.mark.parametrize("row", ROWS, ids=[row["id"] for row in ROWS])
def test_the_verdict_follows_from_the_values(row):
    found = detect(files_of(row))
    counts = {"block": (1, 0), "review": (0, 1), "safe": (0, 0)}[row["verdict"]]
    assert (len(found.writes), len(found.doubtful), found.unfollowed) == (*counts, ())


def test_many_conditional_saves_stay_within_the_budget():
    saves = "".join(f"if order.has_{number}:\n    order.part_{number} = 1\n    order.save()\n" for number in range(20))
    body = f'if order.status != "new":\n    return\norder.status = "busy"\norder.save()\n{saves}PAY\norder.save()'
    found = detect(files_of({"id": "celery", "body": body}))
    assert (found.writes, found.doubtful, found.unfollowed) == ((), (), ())
