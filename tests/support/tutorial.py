"""The steps of docs/tutorial.md and docs/monitoring.md as scripts, and the output that these pages show.

`UPDATE_GOLDEN=1 pytest tests/packaging/test_tutorial.py tests/real/test_tutorial.py` writes that output again.
The first of these runs the last commit, not the working tree.
"""

import os
import re
from collections.abc import Iterator
from pathlib import Path

from tests.support.paths import ROOT

TUTORIAL = ROOT / "docs" / "tutorial.md"
MONITORING = ROOT / "docs" / "monitoring.md"
BLOCK = re.compile(
    r"<!-- (step|file): ([^;>]+)(?:; exit: (\d))?(?:; says: ([^>]+?))? -->\n```\w+\n(.*?)```\n", re.DOTALL
)
PRINTS = re.compile(r"(<!-- prints(?: from: (.+?))? -->\n(`{3,})text\n)(.*?)(?<=\n)(\3\n)", re.DOTALL)
"""The output of the step before it: all, or from the first line that starts with a text."""


def script(page: Path) -> Iterator[str]:
    """The steps with what is expected of each; the files as they are."""
    for kind, name, code, says, text in BLOCK.findall(page.read_text(encoding="utf-8")):
        if kind == "file":
            path = name if name.startswith("/") else f'"$HERE/{name}"'
            yield f"mkdir -p $(dirname {path})\ncat > {path} <<'END OF FILE'\n{text}END OF FILE\n"
        else:
            yield f'{{\n{text}}} > "$HERE/said" 2>&1; code=$?; cat "$HERE/said"\n'
            yield f'cp "$HERE/said" "$HERE/{name}.said"\n'
            yield f'test $code = {code or 0} || {{ echo "step {name} ended with $code"; exit 9; }}\n'
            yield (
                f"grep -q '{says}' \"$HERE/said\" || {{ echo 'step {name} does not say {says}'; exit 9; }}\n"
                if says
                else ""
            )


def assert_output_is_shown(page: Path, folder: Path) -> None:
    """Compare what the page shows after each step with what the script has left in the folder."""
    text = page.read_text(encoding="utf-8")

    def as_printed(shown: re.Match[str]) -> str:
        _, name, *_ = BLOCK.findall(text[: shown.start()])[-1]
        lines = [line.rstrip() for line in (folder / f"{name}.said").read_text(encoding="utf-8").splitlines()]
        first = next(number for number, line in enumerate(lines) if line.startswith(shown[2] or ""))
        return shown[1] + "\n".join(lines[first:]).strip("\n") + "\n" + shown[5]

    printed = PRINTS.sub(as_printed, text)
    if os.environ.get("UPDATE_GOLDEN"):
        page.write_text(printed, encoding="utf-8")
    assert printed == page.read_text(encoding="utf-8")
