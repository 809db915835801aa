"""After any edit, the report from the cache is that of one run over all files, to the byte."""

import datetime
from pathlib import Path
from random import Random

import pytest
import yaml

from archlint.engine import session
from archlint.engine.caching import run as caching
from archlint.engine.configuration.search import Configurations
from archlint.engine.request import Request
from archlint.report import RenderOptions, render

pytestmark = pytest.mark.tier("ci")

NAMES = [f"s{number:02d}" for number in range(11)]
ZONES = (["eu-west-1a"], ["eu-west-1a", "eu-west-1b"], ["eu-west-1a", "eu-west-1b", "eu-west-1c"])
CODES = ("LAW020", "LAW063", "LAW100", "LAW120", "LAW121", "PRM083", "PRM090", "MAN010")
CONFIGURATIONS = (
    "",
    'profile = "strict"',
    'profile = "starter"',
    'ignore = ["LAW120"]',
    '[severity]\nLAW121 = "info"',
    '[per-file-ignores]\n"s0[1-4]*" = ["LAW1", "PRM"]',
)


def service(chance: Random) -> dict:
    figures = {
        "zones": chance.choice([*ZONES, *[ZONES[2]] * 6]),
        "capacity": {"per_replica": f"{chance.choice([40, 300, 2000])}/s", "concurrency": 16, "service_time": "20ms"},
        "latency": {"p50": "20ms", "p99": f"{chance.choice([50, 400, 2000])}ms"},
        "owner": chance.choice(["red", "blue"]),
        "tier": chance.choice(["critical", "important", "best-effort"]),
    }
    rare = {"domains": {"host": "h1"}, "origins": {"replicas": "estimated"}, "slo": {"availability": "99.99%"}}
    return {
        "replicas": chance.choice([1, 2, 3, 3, 6, 6]),
        **{key: value for key, value in figures.items() if chance.random() < 0.75},
        **{key: value for key, value in rare.items() if chance.random() < 0.06},
    }


def call(chance: Random, to: str) -> dict:
    further = (
        {"retries": {"attempts": 3}},
        {"hedge": {"after": "20ms"}},
        {"fallback": {"use": "alternate", "to": f"{chance.choice(NAMES)}/api"}},
        {"fallback": {"use": "cached", "max_age": "5m"}},
        {"pool": {"size": 40}},
        {"deadline": "propagated"},
        {"required": False},
        {"share": "30%"},
        *[{}] * 16,
    )
    timeout = f"{chance.choice([100, 3000, 3000])}ms"
    return {"to": to, "access": chance.choice(["read", "write"]), "timeout": timeout, **chance.choice(further)}


def flow(chance: Random) -> dict:
    slo = {"availability": chance.choice(["99%", "99.9%", "99.999%"]), "latency_p99": "800ms"}
    return {
        "entry": "web",
        "peak": f"{chance.choice([5, 200, 3000])}/s",
        **({"slo": slo} if chance.random() < 0.8 else {}),
    }


def system(chance: Random, name: str) -> dict:
    web = service(chance)
    api = service(chance)
    worker = service(chance)
    web["calls"] = [call(chance, "api"), call(chance, "mail")]
    api["calls"] = [call(chance, "db")]
    api["publishes"] = [{"to": "bus/events"}]
    worker["consumes"] = [{"from": "bus/events", "group": name, "per_instance": "100/s"}]
    store = {"technology": chance.choice(["postgresql", "dynamodb"]), "capacity": {"reads": "900/s", "writes": "300/s"}}
    return {
        "archlint": 1,
        "system": {"name": name},
        "services": {"web": web, "api": api, "worker": worker},
        "datastores": {"db": {**store, "backup": {"every": "1d", "proven": "2026-09-01"}}},
        "brokers": {"bus": {"technology": "kafka", "nodes": 3, "topics": {"events": {"partitions": 3}}}},
        "externals": {"mail": {"provider": "postman"}},
        "flows": {"use": flow(chance)},
    }


class Company:
    """Manifests in the current folder. Each method that takes one is an edit."""

    def __init__(self, seed: int) -> None:
        self.chance = chance = Random(seed)
        self.today = datetime.date(2026, 11, 15)
        self.manifests = {name: system(chance, name) for name in NAMES[:-2]}
        self.comments: dict[str, list[tuple[str, str]]] = {name: [] for name in NAMES}
        for name in list(self.manifests):
            if chance.random() < 0.5:
                self.add_link(name)
            self.save(name)

    def edit(self) -> str:
        usual = (self.change_figures, self.change_load, self.add_link, self.remove_link, self.ignore, self.waive)
        usual += (self.change_messages, self.fall_back, self.plan_recovery)
        rare = (self.share_a_fact, self.name_another, self.spoil, self.add_or_remove, self.configure, self.next_day)
        name = self.chance.choice(sorted(self.manifests))
        edit = self.chance.choice([*usual, *usual, *usual, *rare])
        for spoilt in Path().glob("*.archlint.yaml") if self.chance.random() < 0.4 else ():
            self.save(spoilt.name.partition(".")[0])
        if not edit(name):
            self.save(name)
        return f"{edit.__name__} of {name}"

    def save(self, name: str) -> None:
        text = yaml.dump(
            self.manifests[name], Dumper=yaml.CSafeDumper, sort_keys=False, default_flow_style=None, width=999
        )
        for key, comment in self.comments[name]:
            text = text.replace(f"\n{key}", f"\n{comment}\n{key}", 1)
        Path(f"{name}.archlint.yaml").write_text(text)

    def change_figures(self, name: str) -> None:
        self.manifests[name]["services"][self.chance.choice(["web", "api"])].update(service(self.chance))

    def change_load(self, name: str) -> None:
        self.manifests[name]["flows"]["use"] = flow(self.chance)

    def add_link(self, name: str) -> None:
        chance = self.chance
        services = self.manifests[name]["services"]
        other = chance.choice([one for one in (*NAMES[:3], *NAMES[:3], *NAMES) if one != name])
        if chance.random() < 0.15:
            services["worker"]["consumes"][0]["from"] = f"{other}/bus/events"
        else:
            target = f"{other}/{chance.choice(['api'] * 6 + ['db'])}"
            services[chance.choice(["web", "web", "api"])]["calls"].append(call(chance, target))

    def remove_link(self, name: str) -> None:
        for caller in ("web", "api"):
            calls = self.manifests[name]["services"][caller]["calls"]
            calls[:] = [one for one in calls if "/" not in one["to"]]

    def change_messages(self, name: str) -> None:
        chance = self.chance
        services = self.manifests[name]["services"]
        topic = f"{chance.choice(NAMES[:2])}/bus/events"
        if chance.random() < 0.25:
            services["api"]["publishes"] = [{"to": topic, "rate": f"{chance.choice([1, 900])}/s"}]
        else:
            figures = {"per_instance": f"{chance.choice([2, 500])}/s", "max_lag": chance.choice(["5s", "1h"])}
            services["worker"]["consumes"] = [{"from": topic, "group": chance.choice([name, "all"]), **figures}]
            services["worker"]["calls"] = [call(chance, chance.choice(["db", f"{NAMES[2]}/api"]))]

    def fall_back(self, name: str) -> None:
        """Within the system, to what calls something small."""
        chance = self.chance
        services = self.manifests[name]["services"]
        services["spare"] = {"replicas": 6, "calls": [call(chance, "small")]}
        services["small"] = {**service(chance), "load": {"peak": "1/s"}}
        chance.choice(services[chance.choice(["web", "api"])]["calls"])["fallback"] = {
            "use": "alternate",
            "to": "spare",
        }

    def plan_recovery(self, name: str) -> None:
        store = self.manifests[name]["datastores"]["db"]
        store.update(nodes=3, zones=list(ZONES[2]), rto={"region": self.chance.choice(["1h", "2d", "30d"])})

    def ignore(self, name: str) -> None:
        key = self.chance.choice(["    replicas:", "    zones:", "  api:", "  db:", "  use:"])
        self.comments[name].append((key, f"# archlint: ignore[{self.chance.choice(CODES)}] known"))

    def waive(self, name: str) -> None:
        until = self.chance.choice(["2026-11-20", "2027-01-31"])
        waiver = {"check": self.chance.choice(CODES), "owner": "red", "reason": "planned", "until": until}
        self.manifests[name].setdefault("waivers", []).append(waiver)

    def share_a_fact(self, name: str) -> None:
        chance = self.chance
        manifest = self.manifests[name]
        region = {
            "zones": list(ZONES[2]),
            "domains": {"account": "main"},
            "availability": chance.choice(["99.9%", "99.99%"]),
        }
        if chance.random() < 0.5:
            manifest["topology"] = {"regions": {"eu-west-1": region}}
        else:
            manifest["externals"]["mail"]["sla"] = {"availability": chance.choice(["99%", "99.9999%"])}

    def name_another(self, name: str) -> None:
        other = self.chance.choice(NAMES)
        manifest = self.manifests[name]
        if self.chance.random() < 0.5:
            manifest["operations"] = {"monitoring": {"runs_on": [f"{other}/api"]}}
        else:
            manifest["flows"]["abroad"] = {**flow(self.chance), "entry": f"{other}/api"}

    def spoil(self, name: str) -> bool:
        file = Path(f"{name}.archlint.yaml")
        slips = (
            ("replicas:", "replica:"),
            ("{", "{{"),
            ("to: db", "to: dbb"),
            ("/api", "/apy"),
            (f"name: {name}", "name: s01"),
        )
        file.write_text(file.read_text().replace(*self.chance.choice(slips), 1))
        return True

    def add_or_remove(self, name: str) -> bool:
        absent = [other for other in NAMES if other not in self.manifests]
        if absent and self.chance.random() < 0.6:
            self.manifests[absent[0]] = system(self.chance, absent[0])
            self.save(absent[0])
        else:
            del self.manifests[name]
            Path(f"{name}.archlint.yaml").unlink()
        return True

    def configure(self, name: str) -> None:
        Path("archlint.toml").write_text(self.chance.choice(CONFIGURATIONS))

    def next_day(self, name: str) -> None:
        self.today += datetime.timedelta(days=self.chance.choice([1, 30]))

    def reports(self, *, cache: bool) -> list[str]:
        configurations = Configurations(None, False, ["."])
        report = session.run(Request(today=self.today, configurations=configurations, cache=cache))
        assert not report.faults
        return [render(report, format, RenderOptions(show_unknown=True)) for format in ("json", "text")]


@pytest.mark.tier("all")
@pytest.mark.parametrize(("seed", "edits"), [(1, 20), (2, 200)])
def test_the_cache_changes_no_byte(tmp_path, monkeypatch, seed, edits):
    (tmp_path / "company").mkdir()
    monkeypatch.chdir(tmp_path / "company")
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    monkeypatch.setattr(session, "LARGE", 0)
    judged = []
    parts_of = caching.parts_of
    monkeypatch.setattr(caching, "parts_of", lambda *given: judged.extend(given[-1]) or parts_of(*given))
    company = Company(seed)
    company.reports(cache=True)
    for number in range(edits):
        edit = company.edit()
        assert company.reports(cache=True) == company.reports(cache=False), f"edit {number}: {edit}"
    assert 0 < len(judged) < 0.9 * edits * len(company.manifests), "some results came from the cache"
