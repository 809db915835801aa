"""A change that only edits a model can let a retry get past a job's guard."""

import pytest

from tests.support.gate.cited_code import outcome
from tests.support.gate.repository import commit, edit
from tests.support.gate.running import report_of

pytestmark = [pytest.mark.usefixtures("repository"), pytest.mark.tier("ci")]

FILES = {
    "archlint.yaml": "archlint: 1\nsystem: {name: shop}\nservices: {web: {}}\n",
    "shop/tasks.py": """\
import stripe
from celery import shared_task
from shop.models import Fee

@shared_task(autoretry_for=(Exception,))
def collect(number):
    fee = Fee.objects.get(pk=number)
    ok = fee.wants_money()
    if not ok:
        return
    fee.status = "sending"
    fee.save()
    stripe.Charge.create(amount=fee.cents)
""",
    "shop/models.py": """\
from shop.states import FRESH

class Fee(Model):
    def wants_money(self):
        return self._fresh

    @property
    def _fresh(self):
        return self.status in FRESH

    def is_large(self):
        return self.cents > 9
""",
    "shop/states.py": "FRESH = ('new',)\n",
    "app/pay_job.rb": """\
class PayJob
  include Sidekiq::Job
  def perform(id)
    bill = Bill.find(id)
    return unless bill.billable?
    bill.update!(status: "sending")
    Stripe::Charge.create(amount: 1)
  end
end
""",
    "app/bill.rb": 'class Bill < ApplicationRecord\n  def billable?\n    status == "new"\n  end\nend\n',
    "src/worker.ts": """\
import Stripe from "stripe";
import { Worker, Queue } from "bullmq";
const stripe = new Stripe(secret);
new Queue("pay", { defaultJobOptions: { attempts: 5 } });
new Worker("pay", async (job) => {
  const item = await Cart.findByPk(job.data.id);
  if (!item.isOpen()) return;
  await item.update({ status: "sending" });
  await stripe.charges.create({ amount: 1 });
});
""",
    "src/cart.ts": 'export class Cart {\n  isOpen() {\n    return this.status === "new";\n  }\n}\n',
}


@pytest.mark.parametrize(
    ("file", "old", "new", "expected"),
    [
        ("shop/models.py", "in FRESH", "!= 'paid'", "blocks"),
        ("shop/models.py", "return self._fresh", "return True", "blocks"),
        ("shop/states.py", "'new',", "'new', 'sending'", "blocks"),
        ("shop/states.py", "'new',", "'new', 'draft'", "passes"),
        ("shop/models.py", "> 9", "> 99", "passes"),
        ("app/bill.rb", '== "new"', '!= "paid"', "blocks"),
        ("src/cart.ts", '=== "new"', '!== "paid"', "review"),
        ("src/cart.ts", '"new";', "('new'); // Why.", "passes"),
    ],
)
def test_an_edit_of_a_guards_method_or_constant(archlint, file, old, new, expected):
    commit(FILES)
    edit(file, old, new)
    codes = [finding["code"] for finding in report_of(archlint)["findings"]]
    assert codes == (["CHG011"] if expected == "blocks" else [])
    assert (outcome(archlint) == {"new-work"}) is (expected == "review")
