"""How long each answer takes against `check`, for manifests of many shapes: `python -m benchmarks.answers`.

Times are those of the processor, start of the program included, the least of some rounds.
"""

from __future__ import annotations

import argparse
import re
import sys
import tempfile
from pathlib import Path

from benchmarks.shapes import ALL_SHAPES, seconds

ANSWERS = ("impact", "impact --down X", "impact --slow X", "slo", "headroom", "headroom --after zone-loss", "graph")
"""X is what the manifest calls or publishes to last."""

MOST = 3.0
"""Times as long as `check` that an answer may take."""


def measure(file: Path, rounds: int, json: bool) -> tuple[float, list[float]]:
    """The seconds of `check`, and how many times as long each answer takes."""
    last = re.findall(r"\bto: ([\w-]+)", file.read_text(encoding="utf-8"))[-1]
    commands = ["check", *(answer.replace("X", last) + (" --format json" if json else "") for answer in ANSWERS)]
    runs = [[seconds(file, *command.split()) for command in commands] for _ in range(rounds)]
    check, *others = map(min, zip(*runs, strict=True))
    return check, [one / check for one in others]


def main() -> int:
    parser = argparse.ArgumentParser(description="measure impact, slo, headroom and graph against check")
    parser.add_argument("shapes", nargs="*", metavar="SHAPE", help=f"of {', '.join(ALL_SHAPES)}; all if none")
    parser.add_argument("--services", type=int, default=1000, help="a multiple of 10 (default: 1000)")
    parser.add_argument("--rounds", type=int, default=2)
    parser.add_argument("--json", action="store_true", help="the answers as json; `check` stays text")
    parser.add_argument("--check", action="store_true", help=f"exit 1 where an answer takes over {MOST:g}x")
    options = parser.parse_args()
    if unknown := [shape for shape in options.shapes if shape not in ALL_SHAPES]:
        parser.error(f"no shape `{unknown[0]}`")
    print(f"| shape | check, s | {' | '.join(ANSWERS)} |\n|---|--:|{'--:|' * len(ANSWERS)}")
    worst = 0.0
    with tempfile.TemporaryDirectory() as folder:
        for shape in options.shapes or ALL_SHAPES:
            file = Path(folder) / f"{shape}.archlint.yaml"
            file.write_text(ALL_SHAPES[shape](options.services), encoding="utf-8")
            check, ratios = measure(file, options.rounds, options.json)
            print(f"| {shape} | {check:.2f} | {' | '.join(f'{ratio:.1f}x' for ratio in ratios)} |", flush=True)
            worst = max(worst, *ratios)
    return int(options.check and worst > MOST)


if __name__ == "__main__":
    sys.exit(main())
