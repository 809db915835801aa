"""docs/tutorial.md as a script, and the output that it shows.

`UPDATE_GOLDEN=1 pytest tests/packaging/test_tutorial.py tests/real/test_tutorial.py` writes that output again.
The first of these runs the last commit, not the working tree.
"""

import os
import re
from collections.abc import Collection, Iterator
from pathlib import Path

from tests.support.paths import ROOT

PAGE = ROOT / "docs" / "tutorial.md"
TEXT = PAGE.read_text(encoding="utf-8")
BLOCK = re.compile(
    r"<!-- (step|file|measure): ([^;>]+)(?:; exit: (\d))?(?:; says: ([^>]+?))? -->\n```\w+\n(.*?)```\n", re.DOTALL
)
PRINTS = re.compile(r"(<!-- prints(?: from: (.+?))? -->\n(`{3,})text\n)(.*?)(?<=\n)(\3\n)", re.DOTALL)
"""The output of the step before it: all, or from the first line that starts with a text."""


def script(without: Collection[str]) -> Iterator[str]:
    """The steps with what is expected of each; the files as they are. `without` are kinds or names."""
    for kind, name, code, says, text in BLOCK.findall(TEXT):
        if kind in without or name in without:
            continue
        if kind == "file":
            path = name if name.startswith("/") else f'"$HERE/{name}"'
            yield f"mkdir -p $(dirname {path})\ncat > {path} <<'END OF FILE'\n{text}END OF FILE\n"
        else:
            yield f'{{\n{text}}} > "$HERE/said" 2>&1; code=$?; cat "$HERE/said"\n'
            yield f'cp "$HERE/said" "$HERE/{kind} {name}.said"\n'
            yield f'test $code = {code or 0} || {{ echo "step {name} ended with $code"; exit 9; }}\n'
            yield (
                f"grep -q '{says}' \"$HERE/said\" || {{ echo 'step {name} does not say {says}'; exit 9; }}\n"
                if says
                else ""
            )


def assert_output_is_shown(kind: str, folder: Path) -> None:
    """Compare what the page shows after each step of this kind with what the script has left in the folder."""
    text = PAGE.read_text(encoding="utf-8")

    def as_printed(shown: re.Match[str]) -> str:
        step_kind, name, *_ = BLOCK.findall(text[: shown.start()])[-1]
        if step_kind != kind:
            return shown[0]
        lines = [line.rstrip() for line in (folder / f"{kind} {name}.said").read_text(encoding="utf-8").splitlines()]
        first = next(number for number, line in enumerate(lines) if line.startswith(shown[2] or ""))
        return shown[1] + "\n".join(lines[first:]).strip("\n") + "\n" + shown[5]

    printed = PRINTS.sub(as_printed, text)
    if os.environ.get("UPDATE_GOLDEN"):
        PAGE.write_text(printed, encoding="utf-8")
    assert printed == PAGE.read_text(encoding="utf-8")
