"""Charges a card. archlint reads this file, and never runs it."""

import requests
from tenacity import retry, stop_after_attempt, wait_random_exponential


@retry(stop=stop_after_attempt(3), wait=wait_random_exponential())
def pay(order):
    response = requests.post(
        "https://cards.example.org/charges",
        json={"cents": order.cents},
        headers={"Idempotency-Key": order.id},
        timeout=4,
    )
    response.raise_for_status()
