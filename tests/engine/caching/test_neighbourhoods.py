"""No check looks beyond a neighbourhood: a system gets the same part there as among all files.

Each fixture is cut into one system for each service, and gets two demanding callers and further consumers. So what a
check compares lies in different files. Where this fails, `archlint/engine/caching/neighbourhoods.py` needs a rule.
"""

import json
from pathlib import Path
from random import Random

import pytest

from archlint.analysis.availability import cuts
from archlint.engine.caching.encoding import from_json_data
from archlint.engine.caching.neighbourhoods import find_neighbourhoods, full_neighbourhood
from archlint.engine.caching.outlines import outline_of
from archlint.engine.caching.parts import ReportPart
from archlint.engine.caching.run import _PartitionedRun
from archlint.engine.linting import check_sources
from archlint.engine.registration import load_registry
from archlint.engine.request import Request, settings_finder
from archlint.files.discovery import Source
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest.loading import load
from archlint.manifest.text.reader import read
from archlint.testing import TODAY

FIXTURES = Path(__file__).parents[3] / "fixtures"
COMPONENTS = ("services", "datastores", "caches", "brokers", "externals", "networks", "jobs", "clients")
IN_EACH = ("archlint", "as_of", "teams", "topology", "defaults")
REFERENCES = {
    "to", "any_of", "on", "through", "runs_on", "backed_by", "replica_of", "from", "dead_letter", "entry", "store",
    "holders", "orchestrator", "state", "of", "controller", "shared_with", "depends_on", "calls",
}  # fmt: skip


def homes(data: dict) -> dict[str, str]:
    """The new system of each component: what is no service goes with the first service that has to do with it."""
    services = {name: json.dumps(spec, default=str) for name, spec in data["services"].items()}
    home = {name: f"p{number % 7}" for number, name in enumerate(services)}
    for name, spec in (item for section in COMPONENTS[1:] for item in data.get(section, {}).items()):
        users = (
            one for one, text in services.items() if f'"{name}' in text or f'"{one}"' in json.dumps(spec, default=str)
        )
        home[name] = home.get(next(users, None), "p0")
    return home


def share_of(data: dict, home: dict[str, str], system: str) -> dict:
    def moved(value, key=""):
        if isinstance(value, dict):
            return {inner: moved(item, inner) for inner, item in value.items()}
        if isinstance(value, list):
            return [moved(item, key) for item in value]
        there = home.get(value.partition("/")[0], system) if isinstance(value, str) and key in REFERENCES else system
        return value if there == system else f"{there}/{value}"

    own = {key: value for key, value in data.items() if key in IN_EACH or system == "p0"}
    for section in COMPONENTS:
        own[section] = {name: spec for name, spec in data.get(section, {}).items() if home[name] == system}
    flows = data.get("flows", {}).items()
    own["flows"] = {name: flow for name, flow in flows if home.get(flow.get("entry"), "p0") == system}
    return {key: moved(value) for key, value in own.items() if value} | {"system": {**data["system"], "name": system}}


def caller(name: str, targets: list[str], chance: Random) -> dict:
    further = ({}, {}, {"retries": {"attempts": 3}})
    calls = [
        {"to": to, "access": chance.choice(["read", "write"]), "timeout": "90ms", **chance.choice(further)}
        for to in targets
    ]
    return {
        "archlint": 1,
        "system": {"name": name},
        "services": {"busy": {"owner": "others", "tier": "critical", "replicas": 50, "zones": ["a"], "calls": calls}},
        "flows": {
            "rush": {"entry": "busy", "peak": "7000/s", "slo": {"availability": "99.999%", "latency_p99": "100ms"}}
        },
    }


def reader(name: str, data: dict, home: dict[str, str], group: str | None) -> dict:
    """Copies of all consumers, slower and stricter, in another group or in the same."""
    services = share_of(data, home | dict.fromkeys(data["services"], name), name)["services"]
    stricter = {"per_instance": "1/s", "max_lag": "1s", "batch": 900, "commit": "before-work"}
    consumes = [
        {**consume, **stricter, **({"group": group} if group else {})}
        for service in services.values()
        for consume in service.get("consumes", ())
        if isinstance(consume, dict)
    ]
    settings = {"max.poll.interval.ms": 1000, "auto.offset.reset": "latest", "isolation.level": "read_uncommitted"}
    slow = {"owner": "others", "tier": "critical", "replicas": 50, "consumes": consumes, "settings": settings}
    flows = {"read": {"entry": "slow", "peak": "9/s", "slo": {"availability": "99%", "completion": "1s"}}}
    return {"archlint": 1, "system": {"name": name}, "services": {"slow": slow}, "flows": flows}


def workspace(data: dict, chance: Random) -> list[Source]:
    home = homes(data)
    readers = []
    if consumes_anything(data):
        home |= dict.fromkeys(data.get("brokers", ()), "bus")
        readers = [reader("own-group", data, home, "others"), reader("same-group", data, home, None)]
    services = [f"{home[name]}/{name}" for name in data["services"]]
    manifests = [
        *(share_of(data, home, system) for system in sorted(set(home.values()))),
        *(caller(f"z{count}", chance.sample(services, min(count, len(services))), chance) for count in (1, 2)),
        *readers[: chance.randint(1, 2)],
    ]
    return between_empty(manifests)


def between_empty(manifests: list[dict]) -> list[Source]:
    """The first and the last file are in every neighbourhood."""
    manifests = [{"archlint": 1, "system": {"name": "first"}}, *manifests, {"archlint": 1, "system": {"name": "last"}}]
    return [Source(one["system"]["name"], json.dumps(one, default=str, indent=1).encode()) for one in manifests]


def scattered(data: dict, chance: Random) -> list[Source]:
    """Stores too are systems of their own, and at most one further caller widens a neighbourhood."""
    names = [name for section in COMPONENTS for name in data.get(section, {})]
    home = {name: f"p{number % 9}" for number, name in enumerate(chance.sample(names, len(names)))}
    services = [f"{home[name]}/{name}" for name in data["services"]]
    callers = [caller("z", [target], chance) for target in chance.sample(services, chance.randint(0, 1))]
    return between_empty([*callers, *(share_of(data, home, system) for system in sorted(set(home.values())))])


def consumes_anything(data: dict) -> bool:
    return any(isinstance(service, dict) and service.get("consumes") for service in data.get("services", {}).values())


def differing(sources: list[Source]) -> list[str]:
    request = Request(today=TODAY)
    registry = load_registry(deferred=True)
    run, whole = (
        _PartitionedRun(sources, request, settings_finder(request, registry), registry, bool) for _ in range(2)
    )
    whole._neighbourhoods = [full_neighbourhood(len(sources))] * len(sources)
    expected = whole._check_batch(range(len(sources)))
    tied = whole._tied_groups({at: from_json_data(ReportPart, part) for at, part in enumerate(expected)})
    groups = {tuple(sorted(tied[at])) for at in range(1, len(sources) - 1)}
    smaller = [group for group in sorted(groups) if len(run._files_for(group)) < len(sources)]
    found = ((at, part) for group in smaller for at, part in zip(group, run._check_batch(group), strict=True))
    return [sources[at].name for at, part in found if json.dumps(part) != json.dumps(expected[at])]


@pytest.mark.tier("ci", one_in=10)
@pytest.mark.parametrize("start", range(20))
def test_no_check_looks_beyond_the_neighbourhood(start):
    files = [*FIXTURES.glob("checks/*/risky*.yaml"), *FIXTURES.glob("incidents/*/before*.yaml")]
    found = {}
    for file in sorted(file for file in files if "expected" not in file.name and "MAN00" not in str(file))[start::20]:
        data = read(file.read_bytes(), file.name).data
        if data and (len(data.get("services", ())) > 1 or consumes_anything(data)):  # None: with deployment files
            name = f"{file.parent.name}/{file.name}"
            found[name] = [differing(cut(data, Random(name))) for cut in (workspace, scattered)]
    assert found
    assert {name: systems for name, systems in found.items() if any(systems)} == {}


def around(**systems: str) -> dict[str, str]:
    """By system, the names of those whose text it depends on."""
    texts = {name: f"archlint: 1\nsystem: {{name: {name}}}\n{text}\n" for name, text in systems.items()}
    outlines = [outline_of(load(text.encode(), name), Catalogue()) for name, text in texts.items()]
    names = list(systems)
    return {
        name: "".join(names[at] for at in sorted(near.files))
        for name, near in zip(names, find_neighbourhoods(outlines), strict=True)
    }


API = "services: {api: {replicas: 3}}"


def calling(call: str) -> str:
    return f"services: {{web: {{replicas: 3, calls: [{call}]}}}}"


def test_plain_callers_of_one_service_do_not_depend_on_each_other():
    assert around(a=calling("p/api"), b=calling("p/api"), p=API, x=API) == {"a": "ap", "b": "bp", "p": "abp", "x": "x"}


def test_links_are_followed_by_component():
    middle = "services: {api: {replicas: 3}, web: {replicas: 3, calls: [p/api]}}"
    assert around(a=calling("m/api"), m=middle, p=API) == {"a": "am", "m": "amp", "p": "mp"}


@pytest.mark.parametrize(
    ("call", "platform"),
    [
        ("{to: p/api, retries: {attempts: 3}}", API),
        ("{to: p/api, hedge: {after: 5ms}}", API),
        ("p/api", "datastores: {api: {nodes: 3}}"),
        ("p/api", "services: {api: {replicas: 1}}"),
        ("p/api", "services: {api: {replicas: 3, plane: control}}"),
        ("p/api", "services: {api: {replicas: 3, calls: [auth]}, auth: {replicas: 3, calls: [api]}}"),
        ("{to: p/api, every: 5s}", API),
    ],
)
def test_other_callers_count_where_a_check_looks_at_them(call, platform):
    assert around(a=calling(call), b=calling("p/api"), p=platform, x=API)["a"] == "abp"


def test_consumers_of_a_topic_depend_on_each_other_only_in_one_group():
    def reading(group: str) -> str:
        return f"services: {{w: {{replicas: 3, consumes: [{{from: p/bus/events, group: {group}}}], calls: [q/api]}}}}"

    bus = "services: {api: {replicas: 3, publishes: [{to: bus/events}]}}\nbrokers: {bus: {topics: {events: {}}}}"
    found = around(
        a=reading("one").replace("q/", "r/"),
        b=reading("two"),
        c=reading("two").replace("q/", "s/"),
        p=bus,
        q=API,
        r=API,
        s=API,
    )
    assert (found["a"], found["b"], found["q"], found["p"]) == ("apr", "bcpqs", "bcpq", "abcpqrs")


def test_a_wrong_name_depends_on_every_file():
    assert around(a=calling("p/apy"), p=API, x=API) == {"a": "apx", "p": "p", "x": "x"}


def test_systems_in_one_account_share_its_quotas():
    function = "services: {{run: {{technology: aws-lambda, domains: {{account: {}}}}}}}".format
    assert around(a=function("main"), b=function("main"), x=function("other")) == {"a": "ab", "b": "ab", "x": "x"}


def sources_of(**systems: str) -> list[Source]:
    texts = (f"archlint: 1\nsystem: {{name: {name}}}\n{text}\n" for name, text in systems.items())
    return between_empty([read(text.encode(), "").data for text in texts])


def said(system: str, code: str, **systems: str) -> list[tuple[str, int]]:
    """The messages of a run over all files, each with the number of its related places."""
    request = Request(today=TODAY)
    registry = load_registry(deferred=True)
    report = check_sources(sources_of(**systems), request, settings_finder(request, registry), registry)
    return [(one.message, len(one.related)) for one in report.findings if (one.system, one.code) == (system, code)]


SPREAD = "replicas: 6, zones: [eu-west-1a, eu-west-1b, eu-west-1c]"
ALONE = "replicas: 1, zones: [eu-west-1a]"
EVERYWHERE = "replicas: 6, zones: [us-east-1a, us-east-1b, us-west-2a, us-west-2b]"


def promising(slo: str, target: str, own: str = "100%") -> str:
    web = f"{{{EVERYWHERE}, own: {{availability: {own}}}, calls: [{target}]}}"
    return f"services: {{web: {web}}}\nflows: {{use: {{entry: web, slo: {slo}}}}}"


def in_one_region(api: str, rto: str) -> str:
    """Its own flow needs neither `api` nor `db`."""
    store = f"{{nodes: 3, zones: [eu-west-1a, eu-west-1b, eu-west-1c], replication: {{mode: quorum}}{rto}}}"
    store = store.replace("{", "{tier: best-effort, ", 1)  # else it is judged although no flow needs it
    services = f"{{api: {{{api}}}, admin: {{{SPREAD}, calls: [db]}}, page: {{{EVERYWHERE}}}}}"
    return f"services: {services}\ndatastores: {{db: {store}}}\nflows: {{own: {{entry: page, slo: 99%}}}}"


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("slo", "own", "api", "rto", "topology"),
    [
        ("99.99%", "99.994%", SPREAD, ", rto: {region: 2d}", ""),
        ("99.999%", "100%", ALONE, "", ""),
        (
            "99.99%",
            "100%",
            f"{ALONE}, own: {{repair: 1d}}",
            "",
            "topology: {regions: {eu-west-1: {availability: 99.98%}}}",
        ),
    ],
)
def test_another_caller_decides_whether_a_lost_region_explains_a_missed_objective(slo, own, api, rto, topology):
    systems = {"a": promising(slo, "p/api", own), "p": in_one_region(api, rto), "t": topology}
    other = promising("99%", "p/admin")
    assert said("a", "LAW100", **systems)
    assert not said("a", "LAW100", **systems, b=other)
    assert differing(sources_of(**systems, b=other)) == []


def test_a_region_that_the_error_budget_allows_joins_no_callers():
    platform = in_one_region(SPREAD, ", rto: {region: 2d}")  # 0.1 a year x 2d = 4.8h; 99.9% allows 8.8h, 99.95% 4.4h
    found = around(a=promising("99.9%", "p/api"), b=promising("99.95%", "p/api"), c=calling("p/admin"), p=platform)
    assert (found["a"], found["b"], found["c"]) == ("ap", "abcp", "cp")


FALLS_BACK = """
services:
  web: {replicas: 3, load: {peak: 900/s}, calls: [{to: main, fallback: {use: alternate, to: spare}}]}
  main: {replicas: 3}
  spare: {replicas: 3, calls: [small]}
  small: {replicas: 2, capacity: {per_replica: 100/s}, load: {peak: 10/s}}
"""


def test_a_fallback_within_a_system_joins_no_other_systems():
    both = "services: {web: {replicas: 3, calls: [p/web, x/api]}}"
    assert around(a=both, p=FALLS_BACK, x=API) == {"a": "apx", "p": "ap", "x": "ax"}
    assert differing(sources_of(a=both, p=FALLS_BACK, x=API)) == []


def test_an_overload_behind_a_fallback_names_only_the_calls_that_lead_there():
    """The same loss overloads something in `a`."""
    behind = FALLS_BACK.replace("main: {replicas: 3}", "main: {replicas: 3, calls: [p/main]}")
    systems = {"p": FALLS_BACK, "a": behind, "z": calling("a/small")}
    assert said("p", "LAW137", **systems) == said("p", "LAW137", p=FALLS_BACK) != []
    assert differing(sources_of(**systems)) == []


def test_a_component_in_another_region_depends_on_where_its_callers_have_their_data():
    web = f"services: {{web: {{{SPREAD}, calls: [p/api, q/db]}}}}\nflows: {{use: {{entry: web, slo: 99.9%}}}}"
    far = "services: {api: {replicas: 4, zones: [us-east-1a, us-east-1b]}}"
    data = "datastores: {db: {nodes: 3, zones: [eu-west-1a, eu-west-1b, eu-west-1c], replication: {mode: quorum}}}"
    assert said("p", "LAW122", a=web, p=far, q=data) != said("p", "LAW122", a=web, p=far)
    assert differing(sources_of(a=web, p=far, q=data)) == []
    assert around(a=web, p=far.replace("us-east", "eu-west"), q=data)["p"] == "ap"


def test_flows_that_are_followed_together_depend_on_each_other(monkeypatch):
    monkeypatch.setattr(cuts, "SMALL", 0)
    monkeypatch.setattr(cuts, "ONE_BY_ONE", 0)
    web = "services: {web: {replicas: 4, zones: [a, b], calls: [p/api]}}\nflows: {use: {entry: web, slo: 99.99%}}"
    systems = {"a": f"{web}\nverification: {{chaos: none}}", "p": "services: {api: {replicas: 4, zones: [c, d]}}"}
    assert said("a", "PRF020", b=web, **systems) != said("a", "PRF020", **systems)
    assert differing(sources_of(b=web, **systems)) == []


def test_a_client_is_weighed_by_what_others_promise_of_its_target():
    app = "clients: {app: {calls: [{to: p/api, rate: 2/s, through: [n/edge]}]}}"
    systems = {"a": app, "n": "networks: {edge: {kind: anycast}}", "p": API, "z": promising("99.9%", "p/api")}
    assert around(**systems) == {"a": "anpz", "n": "anpz", "p": "anpz", "z": "pz"}
    assert differing(sources_of(**systems)) == []


def test_the_dead_letters_of_a_third_system_change_no_consumer():
    other = "services: {other: {consumes: [{from: p/bus/news, group: z, dead_letter: own/failed}]}}\n"
    systems = {
        "p": "brokers: {bus: {topics: {news: {max_age: 5m}}}}",
        "a": "services: {reader: {consumes: [{from: p/bus/news, group: a, commit: before-work}]}}",
        "z": other + "brokers: {own: {topics: {failed: {}}}}",
    }
    assert said("a", "PRM075", **systems)
    assert differing(sources_of(**systems)) == []
