"""FastAPI with prometheus-fastapi-instrumentator, as its README sets it up."""

from __future__ import annotations

import itertools
import os
import time
from http.client import HTTPConnection
from threading import Lock

import pika
import redis
from fastapi import FastAPI, Response
from prometheus_fastapi_instrumentator import Instrumentator

from lab.shop.events import log

app = FastAPI()
Instrumentator().instrument(app).expose(app)
cache = redis.Redis(unix_socket_path="redis.sock")
visits = itertools.count()
publishing = Lock()
channel = pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", int(os.environ["BUS"]), heartbeat=0)).channel()
channel.queue_declare("mails", durable=True)
cache.set("popular", "1")


def succeeds(service: str, path: str) -> bool:
    connection = HTTPConnection("127.0.0.1", int(os.environ[service]), timeout=5)
    try:
        connection.request("GET", path)
        return connection.getresponse().status == 200
    finally:
        connection.close()


def browse() -> Response:
    """One of five items is not in the cache. A page without its price is no failure."""
    began = time.time()
    visit = next(visits)
    time.sleep(0.2)
    item = "popular" if visit % 5 else str(visit)
    log("cache", "read")
    if cache.get(item) is None:
        succeeds("STOCK", "/item")
        cache.set(item, "1")
        log("cache", "write")
    succeeds("PRICE", "/price")
    log("front", "done", began)
    log("browse", "done", began)
    return Response()


def buy() -> Response:
    began = time.time()
    time.sleep(0.2)
    if is_reserved := succeeds("STOCK", "/reserve"):
        with publishing:
            channel.basic_publish("", "mails", str(time.time()))
        log("mails", "done")
    else:
        log("front", "failed")
    log("front", "done", began)
    log("buy", "done", began)
    return Response(status_code=200 if is_reserved else 502)


for route, handler in {"/browse": browse, "/buy": buy, "/healthz": lambda: "ok"}.items():
    app.add_api_route(route, handler, response_model=None)
