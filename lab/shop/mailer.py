"""A consumer without any metrics. It stands still while the file `mailer.down` exists."""

from __future__ import annotations

import os
import time

import pika

from lab.shop.events import log

channel = pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", int(os.environ["BUS"]), heartbeat=0)).channel()
channel.queue_declare("mails", durable=True)
channel.basic_qos(prefetch_count=10)
for method, _, sent in channel.consume("mails"):
    while os.path.exists("mailer.down"):
        time.sleep(0.1)
    time.sleep(0.1)
    channel.basic_ack(method.delivery_tag)
    log("mailer", "done", float(sent))
