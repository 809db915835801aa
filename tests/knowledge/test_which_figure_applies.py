"""One order for every figure: what is stated, then the plan or size, the platform, and last the engine."""

from __future__ import annotations

import json

import pytest

from archlint.knowledge.measures import MEASURES
from archlint.testing import lint
from tests.knowledge.limit_manifests import CATALOGUE, LIMITS, manifest_beyond, role_and_way

LIMIT_CODES = ("LIM001", "LIM002", "LIM003", "LIM004")


def findings_of(manifest, codes=LIMIT_CODES):
    text = manifest if isinstance(manifest, str) else json.dumps(manifest)
    return lint(text, select=codes).findings


def limits_found(manifest):
    return {finding.source.limit for finding in findings_of(manifest) if finding.source}


def with_pools(size, **store):
    """Return a manifest that opens so many connections to a store."""
    call = {"to": "db", "access": "write", "pool": {"size": size}}
    app = {"replicas": 1, "deploy": {"strategy": "recreate"}, "calls": [call]}
    return {"archlint": 1, "system": {"name": "shop"}, "services": {"app": app}, "datastores": {"db": store}}


def managed_stores():
    """Yield each way to name a managed store, with the default connections of its engine."""
    for slug in CATALOGUE.slugs():
        technology = CATALOGUE.technology(slug)
        ways = [(None, technology.variant_of), *((variant.mode, variant.runs) for variant in technology.variants)]
        for mode, engine in ways:
            for limit in CATALOGUE.limits(engine) if engine else ():
                if limit.measure == "connections" and limit.kind == "default" and limit.provenance == "source":
                    yield pytest.param({"technology": slug} | ({"mode": mode} if mode else {}), limit, id=slug)
                    managed = {"technology": engine, "settings": {"managed_by": slug}}
                    yield pytest.param(managed, limit, id=f"{engine} by {slug}")


@pytest.mark.parametrize(("store", "default"), list(managed_stores()))
def test_the_default_of_an_engine_never_stands_in_for_a_managed_service(store, default):
    assert default.name not in limits_found(with_pools(int(default.value) + 1, **store))


@pytest.mark.parametrize(
    ("technology", "settings", "usable"),
    [
        ("azure-postgresql", {"sku_name": "B_Standard_B1ms"}, 35),
        ("azure-postgresql", {"sku": "B1ms"}, 35),
        ("postgresql@16", {"managed_by": "azure-postgresql", "sku_name": "GP_Standard_D8ds_v5"}, 3422),
        ("azure-postgresql", {"tier": "MemoryOptimized", "sku_name": "Standard_E20ds_v5"}, 4985),
        ("azure-mysql", {"sku_name": "GP_Standard_D2ds_v4"}, 683),
        ("azure-sql", {"sku_name": "S1"}, 900),
        ("azure-cache", {"sku_name": "Standard", "size": "C1"}, 1000),
        ("cloud-sql-postgresql", {"tier": "db-f1-micro"}, 25),
        ("cloud-sql-postgresql", {"machine_type": "db-custom-2-7680", "tier": "enterprise"}, 400),
        ("cloud-sql-postgresql", {"machine_type": "db-n1-standard-1"}, 100),
        ("cloud-sql-mysql", {"tier": "db-g1-small"}, 1000),
        ("rds-postgresql", {"instance_class": "db.m6g.large"}, 901),  # 8 GiB / 9,531,392
        ("rds-mariadb@10.11", {"instance_class": "db.m6g.large"}, 341),  # 8 GiB / 25,165,760
        ("rds-mariadb@10.4", {"instance_class": "db.m6g.large"}, 682),  # 8 GiB / 12,582,880
        ("supabase-postgres", {"compute_size": "8xl"}, 490),
    ],
)
def test_a_size_decides_the_connections_unless_they_are_stated(technology, settings, usable):
    beyond = ("LIM001", "LIM002")
    assert not findings_of(with_pools(usable, technology=technology, settings=settings), beyond)
    assert findings_of(with_pools(usable + 1, technology=technology, settings=settings), beyond)
    raised = {"technology": technology, "settings": settings, "connections": {"max": 2 * usable}}
    assert not findings_of(with_pools(usable + 1, **raised), beyond)


def component_of(manifest):
    return next(section["it"] for section in manifest.values() if isinstance(section, dict) and "it" in section)


def beyond_all_plans():
    """Yield the largest figure of each limit that all plans of a technology have."""
    for first in LIMITS:
        plans = CATALOGUE.technology(first.technology).plans.names
        same = [limit for limit in CATALOGUE.limits(first.name) if limit.condition.mode == first.condition.mode]
        if plans and {limit.condition.tier for limit in same} == set(plans):
            largest = max(same, key=lambda limit: limit.amount)
            if not largest.is_set_by_account and "many" not in role_and_way(largest)[1]:
                yield largest


@pytest.mark.parametrize("limit", list(beyond_all_plans()), ids=lambda limit: limit.name)
def test_an_unknown_plan_keeps_what_holds_for_all_plans(limit):
    manifest = json.loads(manifest_beyond(limit))
    key = CATALOGUE.technology(limit.technology).plans.key
    settings = component_of(manifest)["settings"]
    del settings[key]
    without_plan = limits_found(manifest)
    settings[key] = "mammoth"
    assert limits_found(manifest) == without_plan != set()


def is_limit_of_a_platform(limit):
    is_of_a_service = MEASURES[limit.measure].subject in ("service", "call")
    is_platform = "runtime" in CATALOGUE.technology(limit.technology).kinds
    return is_platform and is_of_a_service and role_and_way(limit)[0] == "service"


@pytest.mark.parametrize("limit", list(filter(is_limit_of_a_platform, LIMITS)), ids=lambda limit: limit.name)
def test_a_service_has_the_limits_of_what_it_runs_on(limit):
    manifest = json.loads(manifest_beyond(limit))
    as_technology = limits_found(manifest)
    service = component_of(manifest)
    platform = {key: service.pop(key) for key in ("technology", "settings")}
    manifest["externals"] = {"hosting": platform}
    service |= {"technology": "nextjs", "runs_on": ["hosting"]}
    assert limits_found(manifest) == as_technology != set()


def with_service(**service):
    flows = {"use": {"entry": "app", "peak": "2/s"}}
    return {"archlint": 1, "system": {"name": "shop"}, "flows": flows, "services": {"app": service}}


@pytest.mark.parametrize("technology", ["heroku", "app-service"])
def test_a_streamed_answer_has_no_limit_on_its_first_byte(technology):
    slow = {"technology": technology, "latency": {"p99": "5m"}}
    (finding,) = findings_of(with_service(**slow))
    assert "`settings: {stream: true}`" in finding.remedy
    assert findings_of(with_service(**slow, settings={"stream": False}))
    assert not findings_of(with_service(**slow, settings={"stream": True}))
    browser = {"clients": {"browser": {"calls": [{"to": "app", "protocol": "sse"}]}}}
    assert not findings_of(with_service(**slow) | browser)


@pytest.mark.parametrize(("technology", "most"), [("cloudflare-workers", 128), ("lambda", 10240), ("vercel", 4096)])
def test_memory_counts_whether_it_is_granted_or_used(technology, most):
    assert not findings_of(with_service(technology=technology, memory=f"{most}MiB"))
    assert findings_of(with_service(technology=technology, memory=f"{2 * most}MiB"))
    assert findings_of(with_service(technology=technology, memory={"working_set": f"{2 * most}MiB"}))


@pytest.mark.parametrize("limit", [limit for limit in LIMITS if limit.advice], ids=lambda limit: limit.name)
def test_the_fix_is_the_advice_of_the_vendor(limit):
    remedies = [finding.remedy for finding in findings_of(manifest_beyond(limit)) if finding.source.limit == limit.name]
    assert remedies
    assert all(remedy.startswith(limit.advice) for remedy in remedies)
    assert not any("request a quota increase to" in remedy.removeprefix(limit.advice) for remedy in remedies)


@pytest.mark.parametrize(("peak", "is_named"), [(70, True), (20, False)])
def test_a_rate_of_one_endpoint_is_named_where_the_load_could_fill_it(tmp_path, capsys, peak, is_named):
    from archlint.cli.main import main

    manifest = with_service(calls=[{"to": "cards", "access": "read", "timeout": "30s"}])
    manifest["flows"]["use"]["peak"] = f"{peak}/s"
    file = tmp_path / "archlint.yaml"
    file.write_text(json.dumps(manifest | {"externals": {"cards": {"technology": "stripe"}}}), "utf-8")
    main(["check", str(file), "--format", "json"])
    assert ("one endpoint of 'cards' exceeds its limit of 25/s" in capsys.readouterr().out) == is_named


@pytest.mark.parametrize("service", [{"technology": "vercel"}, {"runs_on": ["hosting"]}])
def test_each_run_of_a_function_opens_a_connection_however_its_platform_is_named(service):
    manifest = with_service(**service, latency={"mean": "30s"}, calls=[{"to": "db", "access": "read"}])
    manifest["externals"] = {"hosting": {"technology": "vercel"}}
    manifest["datastores"] = {"db": {"technology": "azure-postgresql", "settings": {"sku_name": "B1ms"}}}
    assert "azure-postgresql/max_connections" in limits_found(manifest)  # 2/s x 30s, and 35 fit


def test_a_free_plan_counts_requests_and_not_the_messages_of_a_consumer():
    free = {"technology": "cloudflare-workers", "settings": {"plan": "free"}}
    assert limits_found(with_service(**free)) == {"cloudflare-workers/requests_per_day"}  # 2/s are 172,800 a day
    manifest = with_service(publishes=[{"to": "bus/work", "share": "100%"}])
    manifest["services"]["worker"] = free | {"consumes": [{"from": "bus/work", "batch": 10}]}
    manifest["brokers"] = {"bus": {"topics": {"work": {}}}}
    assert not findings_of(manifest)
