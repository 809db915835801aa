"""Django with django-prometheus, as its README sets it up."""

from __future__ import annotations

import itertools
import os
import time

import psycopg
from django.conf import settings
from django.core.wsgi import get_wsgi_application
from django.http import HttpResponse
from django.urls import include, path

from lab.shop.events import log

settings.configure(
    ROOT_URLCONF=__name__,
    ALLOWED_HOSTS=["*"],
    INSTALLED_APPS=["django_prometheus"],
    MIDDLEWARE=[f"django_prometheus.middleware.Prometheus{side}Middleware" for side in ("Before", "After")],
)
app = get_wsgi_application()
database = psycopg.connect(os.environ["DATABASE"], autocommit=True)
orders = itertools.count(1)


def item(request: object) -> HttpResponse:
    began = time.time()
    time.sleep(0.1)
    log("stock", "done", began)
    return HttpResponse()


def reserve(request: object) -> HttpResponse:
    """One of ten fails."""
    began = time.time()
    time.sleep(0.15)
    if is_reserved := next(orders) % 10 > 0:
        database.execute("insert into orders default values")
        log("db", "write")
    else:
        log("stock", "failed")
    log("stock", "done", began)
    return HttpResponse(status=200 if is_reserved else 500)


def health(request: object) -> HttpResponse:
    return HttpResponse()


urlpatterns = [path(view.__name__, view) for view in (item, reserve, health)]
urlpatterns.append(path("", include("django_prometheus.urls")))
