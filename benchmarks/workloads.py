"""Large runs and cliffs, on one core and without the cache: `python -m benchmarks.workloads [--tenth]`.

Whole processes, in the processor's time. "Events" is the time to iterate libyaml's events over the same files.
"""

from __future__ import annotations

import argparse
import tempfile
from collections.abc import Iterator, Mapping
from pathlib import Path

from benchmarks.cliffs import cached, priced, ring_of_copies, tangled
from benchmarks.company import write_company
from benchmarks.generate import manifest
from benchmarks.shapes import seconds
from benchmarks.waiting import check, describe_aim, events

Row = tuple[str, float, float, float | None]
"""What was run, its seconds, the seconds that it is compared with, and the aim."""


def written(folder: Path, texts: Mapping[str, str]) -> list[Path]:
    folder.mkdir()
    files = {folder / f"{name}.archlint.yaml": text for name, text in texts.items()}
    for file, text in files.items():
        file.write_text(text, encoding="utf-8")
    return list(files)


def rows(root: Path, part: int) -> Iterator[Row]:
    """`part`: by which the sizes are divided."""

    def checked(name: str, text: str) -> float:
        written(root / name, {name: text})
        return cold(root / name)

    def cold(folder: Path, *options: str) -> float:
        return check(folder, "--no-cache", *options).processor

    def reading(files: list[Path]) -> float:
        return min(events(files) for _ in range(3))

    systems = 300 // part
    services = 10_000 // part
    files = write_company(systems, root / "company")
    yield f"company of {systems}, against events", cold(root / "company"), reading(files), 11
    base = reading(written(root / "large", {"large": manifest(services)}))
    yield f"{services:,} services, text, against events", cold(root / "large"), base, 10
    yield f"{services:,} services, json, against events", cold(root / "large", "--format", "json"), base, 12
    many = checked("ages", cached(200 // part))
    one = checked("age", cached(200 // part, ages=1))
    yield "cached answers with 48 `max_age`, against one", many, one, 3.5
    many = checked("shares", tangled(500 // part))
    one = checked("all", tangled(500 // part, shares=False))
    yield "tangled calls with shares, against none", many, one, None
    small, large = written(root / "cost", {"small": priced(300 // part), "large": priced(3_000 // part)})
    yield f"`cost` of {3_000 // part:,} services, against a tenth", seconds(large, "cost"), seconds(small, "cost"), 11
    files = written(root / "ring", ring_of_copies(systems))
    yield (
        f"ring of {systems} systems that all need each other, against events",
        cold(root / "ring"),
        reading(files),
        None,
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--tenth", action="store_true", help="a tenth of each size: does it run at all?")
    arguments = parser.parse_args()
    print("| run | seconds | ratio | aim |\n|---|--:|--:|--:|")
    with tempfile.TemporaryDirectory() as temporary:
        for name, taken, base, aim in rows(Path(temporary), 10 if arguments.tenth else 1):
            print(f"| {name} | {taken:.1f} | {taken / base:.1f}x | {describe_aim(taken / base, aim)} |", flush=True)


if __name__ == "__main__":
    main()
