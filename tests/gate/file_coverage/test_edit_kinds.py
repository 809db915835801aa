"""Only an edit of a known kind is harmless, and only if neither its name nor its values suggest a checked setting."""

from __future__ import annotations

import pytest

from archlint.gate.diff.key_edits import edits_in
from archlint.gate.diff.lines import ChangedFile
from archlint.gate.file_coverage.edit_kinds import EditKinds

VARIABLES = "environment variables"
FLAGS = "feature flags"
DOMAINS = "domain names"


def kinds(name: str, text: str, old: str, new: str) -> set[str | None]:
    """Return the kinds of the edits that replace `old` with `new` at the `@` of a text."""
    file = ChangedFile.__new__(ChangedFile)
    file.name = name
    file.base = text.replace("@", old).splitlines()
    file.head = text.replace("@", new).splitlines()
    table = EditKinds(lambda labels, label: label == "selected", {"billing"})
    return {table.of(edit) for edit in edits_in(file) if edit.is_single}


FORMS = [
    ("values.yaml", "web:\n  env:\n    NAME: '@'\n"),
    ("values.yaml", "extraEnvVars:\n- {name: OTHER, value: '5'}\n- name: NAME\n  value: '@'\n"),
    ("values.yaml", "environment:\n- OTHER=5\n- NAME=@\n"),
    ("map.yaml", "kind: ConfigMap\nmetadata: {name: web}\ndata:\n  NAME: '@'\n"),
    ("app.yaml", "spec:\n  helm:\n    values: |\n      env:\n        NAME: '@'\n"),
    ("web.yaml", "{{- if .Values.on }}\nenv:\n  - name: NAME\n    value: '@'\n{{- end }}\n"),
    ("task.json", '{"containerDefinitions": [{"name": "web", "environment": [{"name": "NAME", "value": "@"}]}]}'),
    ("main.tf", 'module "web" {\n  environment = merge(local.common, { NAME = "@" })\n}\n'),
    ("main.tf", 'resource "helm_release" "web" {\n  set {\n    name = "env.NAME"\n    value = "@"\n  }\n}\n'),
    ("stack.ts", "new Service(this, 'web', {\n  environment: {\n    NAME: '@',\n  },\n});\n"),
    ("prod.env", "NAME=@\n"),
]


@pytest.mark.parametrize(("file", "text"), FORMS)
def test_a_variable_is_found_in_each_form(file, text):
    assert kinds(file, text.replace("NAME", "NEW_CHECKOUT"), "false", "true") == {VARIABLES}
    assert kinds(file, text.replace("NAME", "ENABLE_BACKUPS"), "true", "false") == {None}


@pytest.mark.parametrize(
    "change",
    [
        "FEATURE_DARK_MODE false true", "ENABLE_SIGNUP 0 1", "LOG_LEVEL info debug", "RAILS_LOG_LEVEL info warn",
        "SUPPORT_EMAIL a@shop.org b@shop.org", "DEFAULT_LOCALE en en-GB", "TZ UTC Europe/Oslo", "BRAND_COLOUR red blue",
        "ANALYTICS_ID 12345 67890", "APP_VERSION 1.2.3 1.2.4", "SENTRY_ENVIRONMENT prod production",
    ],
)  # fmt: skip
def test_harmless_variables(change):
    name, old, new = change.split()
    assert kinds("values.yaml", f"env:\n  {name}: '@'\n", old, new) == {VARIABLES}


@pytest.mark.parametrize(
    "change",
    [
        "SHARDING on off",
        "WORKER_CONCURRENCY 8 1", "FEATURE_MULTI_AZ true false", "REDIS_URL a b", "USE_REDIS true false", "PGHOST a b",
        "FOO 8 1", "FOO 1 0", "FOO 30s 1s", "FOO 2Gi 1Gi", "FOO a https://a.example.com", "FOO a orders.example.com",
        "FOO a orders:5432", "FOO a billing", "FOO a worker", "FOO memory b", "FOO a kafka", "FOO a -Xmx1g",
        "FOO a $(BAR)", "FOO a /tmp", "RETRY_ON_ERROR true false", "APP_ROLE a b", "RAILS_ENV production test",
        "JOBS_QUEUE a b", "PAYMENT_PROVIDER a b", "STRIPE_ENABLED false true", "IDEMPOTENCY_KEYS true false",
        "APPENDONLY yes no", "ENABLE_HA true false", "RUN_SCHEDULER false true", "AUTO_ACK false true",
        "PAYMENTS_BASE_URL https://a.example.com https://b.example.com", "READONLY false true",
    ],
)  # fmt: skip
def test_variables_that_may_set_something_that_checks_read(change):
    name, old, new = change.split()
    assert kinds("values.yaml", f"env:\n  {name}: '@'\n", old, new) == {None}


SECRET = "- {name: NAME, valueFrom: {secretKeyRef: {name: web, key: a}}}"


@pytest.mark.parametrize(
    ("text", "old", "new", "kind"),
    [
        ("features: {newSearch: @}", "false", "true", FLAGS),
        ("featureFlags: {wishlist: {enabled: @}}", "true", "false", FLAGS),
        ("features: {autoscaling: @}", "true", "false", None),
        ("features: {enabled: @}", "true", "false", None),
        ("features: {uploads: @}", "5", "1", None),
        ("persistence: {enabled: @}", "true", "false", None),
        ("reports: {enabled: @}", "true", "false", None),
        ("feature-service: {enabled: @}", "true", "false", None),
        ("tags: {reports: @}", "true", "false", None),
        ("postgresql: {primary: {env: {FOO: @}}}", "a", "b", None),
        ("env: {@}", "", "SHOW_BANNER: true", VARIABLES),
        ("env: {A: b, @}", "SHOW_BANNER: true", "", VARIABLES),
        ("env: {A: b, @}", "POOL: 5", "", None),
        ("env:\n- {name: A, value: b}\n@", "", SECRET.replace("NAME", "MAPS_API_KEY"), "secret references"),
        ("env:\n- {name: A, value: b}\n@", SECRET.replace("NAME", "MAPS_API_KEY"), "", None),
        ("env:\n- {name: A, value: b}\n@", "", SECRET.replace("NAME", "DB_PASSWORD"), "secret references"),
        ("env:\n- {name: A, value: b}\n@", "", SECRET.replace("NAME", "DATABASE_URL"), None),
        ("postgresql:\n  env:\n  - {name: A, value: b}\n  @", "", SECRET.replace("NAME", "DB_PASSWORD"), None),
        ("ingress: {hosts: [{host: @}]}", "shop.example.com", "www.example.com", DOMAINS),
        ("backend: {ingress: {hostname: @}}", "api.example.com", "api.example.org", DOMAINS),
        ("ingress: {hosts: [a.example.com, @]}", "", "b.example.com", DOMAINS),
        ("ingress: {hosts: [a.example.com, @]}", "b.example.com", "", None),
        ("global: {domain: @}", "example.com", "example.org", DOMAINS),
        ("env: {PUBLIC_URL: '@'}", "https://example.com", "https://example.org/shop", DOMAINS),
        ("externalDatabase: {host: @}", "a.example.com", "b.example.com", None),
        ("payments: {host: @}", "a.example.com", "b.example.com", None),
        ("origin: {domainName: @}", "a.example.com", "b.example.com", None),
        ("domain: @", "db.example.com", "db2.example.com", None),
        ("hostname: @", "web.shop.svc", "api.shop.svc", None),
        ("podLabels: {team: @}", "a", "b", "labels"),
        ("labels: {example.com/cost-center: @}", "1", "2", "labels"),
        ("Tags: [{Key: Environment, Value: @}]", "prod", "production", "labels"),
        ("podLabels: {selected: @}", "a", "b", None),
        ("podLabels: {app.kubernetes.io/name: @}", "a", "b", None),
        ("labels: {istio.io/rev: @}", "a", "b", None),
        ("tags: {Backup: @}", "daily", "weekly", None),
        ("selector: {matchLabels: {team: @}}", "a", "b", None),
        ("image: {tag: @}", "a", "b", "image tags"),
        ("image: @", "acme/web:1", "acme/web:2", "image tags"),
        ("image: @", "acme/web:1", "acme/api:1", None),
        ("chart: {version: @}", "1.0.0", "2.0.0", None),
        ("description: @", "a", "b", "descriptions"),
        ("initContainers: [@]", "{name: a, x: 1}, {name: b, x: 1}", "{name: b, x: 1}, {name: a, x: 1}", None),
        ("wanted: @", "no", "'no'", None),
        ("env:\n  A: b\n@", "", "#@ if False:", None),
    ],
)
def test_kinds_in_yaml(text, old, new, kind):
    assert kinds("values.yaml", text, old, new) == {kind}


@pytest.mark.parametrize(
    ("text", "old", "new", "kind"),
    [
        ('variable "size" {\n  description = "@"\n}', "a", "b", "declarations"),
        ('variable "size" {\n  type = @\n}', "any", "number", "declarations"),
        ('variable "size" {\n  type = object({a = optional(number, @)})\n}', "3", "1", None),
        ('variable "size" {\n  default = @\n}', "3", "1", None),
        ("a = 1\n@", "", 'output "id" {\n  value = module.db.id\n}', "declarations"),
        ('output "size" {\n  value = @\n}', "3", "1", None),
        ('module "web" {\n  domain_name = "@"\n}', "a.example.com", "b.example.com", DOMAINS),
        ('module "orders_db" {\n  hostname = "@"\n}', "a.example.com", "b.example.com", None),
        ('module "web" {\n  env = { FOO = @ }\n}', "var.foo", "aws_sqs_queue.jobs.id", None),
        ('module "web" {\n  size = var.big ? @ : 1\n}', "3", "2", None),
        ('module "web" {\n  tags = [@]\n}', '"a"', '"b"', None),
        ('module "web" {\n  version = "@"\n}', "1.0", "2.0", None),
    ],
)
def test_kinds_in_hcl(text, old, new, kind):
    assert kinds("main.tf", text, old, new) == {kind}


def test_formatting_is_no_edit():
    assert not kinds("values.yaml", "@", "a: {b: 1, c: [x]}", "a:\n  c: ['x']  # why\n  b: 1")
    assert not kinds("main.tf", 'module "a" {\n@\n}', "b=max(1,var.c)", "  /* why */\n  b = max(\n1, var.c\n)")
