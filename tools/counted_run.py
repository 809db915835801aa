"""Run archlint, and write as JSON which of its modules it imports and how often it calls each of its functions.

python tools/counted_run.py FILE ARGUMENT...
"""

from __future__ import annotations

import gc
import json
import os
import sys
from collections import Counter, defaultdict
from cProfile import Profile
from types import CodeType

_GENERATED = "<string>"
"""The file name of the methods that are compiled for record classes."""


def function_name(code: CodeType | str, package: str) -> str | None:
    """Return a name such as `system/elements.py:stated`, or None for code that is not archlint's."""
    if isinstance(code, str):
        return None
    if code.co_filename == _GENERATED:
        return "methods of records"
    if not code.co_filename.startswith(package):
        return None
    file = code.co_filename.removeprefix(package).replace(os.sep, "/")
    return f"{file}:{code.co_qualname.partition('.<locals>')[0]}"


def counts_of(profile: Profile, package: str) -> dict[str, object]:
    calls: Counter[str] = Counter()
    callers: defaultdict[str, Counter[str]] = defaultdict(Counter)
    for entry in profile.getstats():
        if (name := function_name(entry.code, package)) is None:
            continue
        calls[name] += entry.callcount
        for called in entry.calls or ():
            callee = function_name(called.code, package)
            if callee is not None and callee != name:
                callers[callee][name] += called.callcount
    return {
        "modules": [module for module in sys.modules if module.partition(".")[0] == "archlint"],
        "calls": calls,
        "callers": {callee: max(sorted(counts), key=counts.__getitem__) for callee, counts in callers.items()},
    }


def main(file: str, *arguments: str) -> int:
    gc.disable()  # as the command does
    with Profile(builtins=False) as profile:
        import archlint.cli.main

        exit_code = archlint.cli.main.main(arguments)
    with open(file, "w", encoding="utf-8") as stream:
        json.dump(counts_of(profile, os.path.join(archlint.__path__[0], "")), stream)
    return exit_code


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
