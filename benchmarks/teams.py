"""The gate among many teams: `python -m benchmarks.teams`.

First, 300 copies of which 5 are linked, against those 5 alone; both runs must report the same. Then 150 copies that
all call one login service, against a run without `others`. Processor time of whole processes, without a cache.
"""

from __future__ import annotations

import re
import sys
import tempfile
from pathlib import Path

from benchmarks.company import manifest, name_of
from benchmarks.gate import commit
from benchmarks.waiting import check, describe_aim

COPIES, LINKED = 300, 5
ROUNDS = 3
"""The least time of each run counts: a busy machine only adds to it."""
AIM = 2.0
OWN = """archlint: 1
system: {name: shop, owner: storefront}
flows:
  buy: {entry: web, peak: 100/s}
services:
  web:
    replicas: 12
    calls:
"""
CHANGES = {"a change that passes": "peak: 110/s", "a change that is stopped": "peak: 90000/s"}
CALLERS = 150
README_AIM = 1.2
LOGIN = "archlint: 1\nsystem: {name: login}\nservices: {api: {replicas: 120, capacity: {per_replica: 300/s}}}\n"
CALLER = """archlint: 1
system: {name: NAME}
flows:
  use: {entry: web, peak: 100/s, slo: 99.9%}
services:
  web:
    replicas: 4
    calls:
      - {to: login/api, access: read, timeout: 300ms}
      - {to: db, access: read, timeout: 200ms, pool: 10}
datastores:
  db: {technology: postgresql, nodes: 2, failover: {automatic: true, time: 30s}}
"""


def write_teams(place: Path) -> Path:
    """Write the folders `linked` and `unlinked` with the copies, and return the repository of the own system."""
    for number in range(COPIES):
        if number < LINKED:
            folder = "linked"
            text = manifest(number, LINKED)
        else:  # a second company, whose systems call each other
            folder = "unlinked"
            text = re.sub(r"\bsys-(?=\d)", "far-", manifest(number - LINKED, COPIES - LINKED))
        (place / folder).mkdir(exist_ok=True)
        (place / folder / f"{number}.archlint.yaml").write_text(text, "utf-8")
    own = place / "shop"
    own.mkdir()
    calls = (f"      - {{to: {name_of(number)}/api, access: read, timeout: 1s}}\n" for number in range(LINKED))
    (own / "archlint.yaml").write_text(OWN + "".join(calls), "utf-8")
    commit(own)
    return own


def measure(own: Path) -> tuple[float, float]:
    """Return the seconds with the linked copies alone, and with all."""
    few = ("--new-since", "HEAD", "--no-cache", "--others", "../linked")
    rounds = [(check(own, *few), check(own, *few, "--others", "../unlinked")) for _ in range(ROUNDS)]
    if any(alone.output != among.output for alone, among in rounds):
        sys.exit("the copies without a link change the report")
    return min(alone.processor for alone, _ in rounds), min(among.processor for _, among in rounds)


def write_callers(place: Path) -> Path:
    """Write the folder `callers` with the login service and its users, and return the repository of one more user."""
    (place / "callers").mkdir()
    (place / "callers" / "login.archlint.yaml").write_text(LOGIN, "utf-8")
    for name in map(name_of, range(CALLERS)):
        (place / "callers" / f"{name}.archlint.yaml").write_text(CALLER.replace("NAME", name), "utf-8")
    own = place / "caller"
    own.mkdir()
    (own / "archlint.yaml").write_text(CALLER.replace("NAME", "shop"), "utf-8")
    (own / "README.md").write_text("# shop\n", "utf-8")
    commit(own)
    return own


def measure_among_callers(own: Path) -> tuple[float, float]:
    """Return the seconds of the gate without the other callers, and with them."""
    alone = ("--new-since", "HEAD", "--no-cache")
    rounds = [(check(own, *alone), check(own, *alone, "--others", "../callers")) for _ in range(ROUNDS)]
    return min(without.processor for without, _ in rounds), min(among.processor for _, among in rounds)


def print_row(title: str, baseline: float, seconds: float, aim: float | None) -> None:
    ratio = seconds / baseline
    print(f"| {title} | {seconds:.2f} | {ratio:.2f}x | {describe_aim(ratio, aim)} |", flush=True)


def main() -> None:
    print("| run | seconds | ratio | aim |\n|---|--:|--:|---|")
    with tempfile.TemporaryDirectory() as place:
        caller = write_callers(Path(place))
        among_callers = f"with {CALLERS} linked copies, against none"
        (caller / "README.md").write_text("# The shop\n", "utf-8")
        print_row(f"an edit of the README {among_callers}", *measure_among_callers(caller), README_AIM)
        (caller / "archlint.yaml").write_text(CALLER.replace("NAME", "shop").replace("100/s", "110/s"), "utf-8")
        print_row(f"an edit of the manifest {among_callers}", *measure_among_callers(caller), None)
        own = write_teams(Path(place))
        text = (own / "archlint.yaml").read_text("utf-8")
        for name, peak in CHANGES.items():
            (own / "archlint.yaml").write_text(text.replace("peak: 100/s", peak), "utf-8")
            print_row(f"{name} with {COPIES} copies, against {LINKED}", *measure(own), AIM)


if __name__ == "__main__":
    main()
