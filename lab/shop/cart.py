"""Flask with prometheus-flask-exporter, as its README sets it up."""

from __future__ import annotations

import itertools
import os
import time
from http.client import HTTPConnection
from threading import Lock

import pika
import pymysql
import redis
from flask import Flask
from prometheus_flask_exporter import PrometheusMetrics

from lab.shop.events import log

app = Flask(__name__)
PrometheusMetrics(app)
queue = redis.Redis(unix_socket_path="redis.sock")
visits = itertools.count(1)
lock = Lock()
database = pymysql.connect(unix_socket="maria/socket", user="root", database="shop", autocommit=True).cursor()
channel = pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", int(os.environ["BUS"]), heartbeat=0)).channel()
channel.queue_declare("mails", durable=True)


def order(kind: str) -> str:
    """One of ten raises an exception at its end. MariaDB counts the six reads of each scrape among these."""
    began = time.time()
    with lock:
        for _ in range(20):
            database.execute("select 1 from carts limit 1")
            log("maria", "read")
        database.execute("insert into carts values ()")
        channel.basic_publish("", "mails", str(time.time()))
    queue.xadd("jobs", {"job": 1})
    log("maria", "write")
    connection = HTTPConnection("127.0.0.1", int(os.environ["ORDERS"]), timeout=5)
    connection.request("GET", "/order")
    connection.getresponse().read()
    connection.close()
    log("cart", "done", began)
    if next(visits) % 10 == 0:
        log("cart", "failed")
        raise RuntimeError("fault")
    return "ok"


app.add_url_rule("/<any(gift, order):kind>", "order", order)
app.add_url_rule("/healthz", "healthz", lambda: "ok")
