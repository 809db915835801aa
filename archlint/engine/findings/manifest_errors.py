"""MAN001 to MAN006: errors from reading and linking. They cannot be deselected, ignored or waived."""

from __future__ import annotations

from archlint.plugin import ERROR, Severity
from archlint.records import dataclass


@dataclass(frozen=True, slots=True)
class ManifestError:
    """The definition of one of MAN001 to MAN006. `documentation` has the sections of a check's docstring."""

    code: str
    name: str
    documentation: str
    severity: Severity = ERROR

    @property
    def summary(self) -> str:
        """Return the first paragraph of the documentation."""
        return self.documentation.split("\n\n", 1)[0]


NOT_YAML = "MAN001"
SCHEMA_VIOLATION = "MAN002"
UNKNOWN_REFERENCE = "MAN004"

_SOURCES = "Sources: YAML 1.2.2, https://yaml.org/spec/1.2.2/"

_PAGES = {
    (NOT_YAML, "not-yaml"): f"""The file cannot be read, so nothing in it was checked.

What it finds: text that is not YAML or not UTF-8, control characters, an empty file, more than one document, or a
top level that is not a mapping.

Why it matters: no check has seen this system.

At 3 AM: the pipeline was green because it had nothing to look at.

How to fix: correct the text at the place that the message names. Indent with spaces, save the file as UTF-8, and
write one manifest per file.

When it is wrong: never. Please report it if it seems so.

{_SOURCES}

Risky:
    archlint: 1
    system: [shop

Safe:
    archlint: 1
    system: {{name: shop}}
""",
    (SCHEMA_VIOLATION, "schema-violation"): """A field is unknown, missing or has a wrong value, so checks miss it.

What it finds: keys that the language does not have (with the line that says the same), values outside their
list or range, the texts `yes` or "no" instead of true or false, empty values, and missing required fields.

Why it matters: a misspelt field counts as not stated, and the checks that need it cannot run.

At 3 AM: `retires: {attempts: 2}` limited nothing.

How to fix: write the line of the Fix; `--fix` writes those that are certain. Write `none` for what does not exist,
and leave out what you do not know. Your own fields begin with `x-`.

When it is wrong: the field belongs to a newer version of the language than this archlint reads.

Sources: the schema of the manifest, `archlint schema`

Risky:
    archlint: 1
    system: {name: shop}
    services:
      checkout: {replcas: 3}

Safe:
    archlint: 1
    system: {name: shop}
    services:
      checkout: {replicas: 3}
""",
    ("MAN003", "duplicate-key"): f"""A name is used twice, so one of the two would be ignored.

What it finds: a key that appears twice in a mapping, a component whose name another section already uses, and two
manifests of one run whose systems have the same name.

Why it matters: only one of the two would count, and readers do not know which.

At 3 AM: someone corrected the figures last week, in the copy that is not read.

How to fix: rename or remove one of the two. The finding shows both places.

When it is wrong: never. Please report it if it seems so.

{_SOURCES} (section 3.2.1.1: keys of a mapping are unique)

Risky:
    archlint: 1
    system: {{name: shop}}
    services:
      search: {{replicas: 3}}
    caches:
      search: {{nodes: 3}}

Safe:
    archlint: 1
    system: {{name: shop}}
    services:
      search: {{replicas: 3}}
    caches:
      search-cache: {{nodes: 3}}
""",
    (
        UNKNOWN_REFERENCE,
        "unknown-reference",
    ): """A name refers to nothing, so the dependency is missing from all results.

What it finds: a component, topic, team, zone, flow or operation that is used but not declared, or a name that can
mean two components. Teams and zones are checked only if the manifest has `teams` or `topology`.

Why it matters: the dependency is missing from every path, load and failure. The checks that need it cannot run; all
others do.

At 3 AM: the dependency that fails is the one that is not in the manifest.

How to fix: correct the name, or declare what it names. Write `system/component` for a component of another system.

When it is wrong: another system declares the name, and its manifest is not part of this run. Write
`system/component`.

Sources: archlint's own

Risky:
    archlint: 1
    system: {name: shop}
    services:
      checkout: {calls: [{to: legder}]}
    datastores:
      ledger: {nodes: 3}

Safe:
    archlint: 1
    system: {name: shop}
    services:
      checkout: {calls: [{to: ledger}]}
    datastores:
      ledger: {nodes: 3}
""",
    ("MAN005", "unit-missing-or-wrong"): """A quantity without the right unit can be wrong by a factor of 1,000.

What it finds: a number without a unit where one is needed (`peak: 1200`), a unit of another kind (`timeout: 5/s`),
units with two meanings (`800G`), and spellings of other tools (`1200 rps`, `512Mi`, `500m` of a CPU, `1m30s`).

Why it matters: 50 can mean 50 ms, a fast answer, or 50 s, an outage. archlint does not guess.

At 3 AM: the timeout that should be 500 ms is 500 s.

How to fix: write the unit that the message names: 1200/s, 50ms, 800GB, 99.9%.

When it is wrong: never. Only 0 needs no unit.

Sources: archlint's own

Risky:
    archlint: 1
    system: {name: shop}
    services:
      checkout: {load: {peak: 1200}}

Safe:
    archlint: 1
    system: {name: shop}
    services:
      checkout: {load: {peak: 1200/s}}
""",
    ("MAN006", "resource-budget"): f"""The file is too large or too deeply nested, so it was not checked.

What it finds: a file above 16 MiB, more than 64 levels of nesting, or aliases that add more than 100,000 values or
contain themselves.

Why it matters: such a file is an accident or an attack. Reading it would block the pipeline or fill its memory.

At 3 AM: the build machine ran out of memory, and all its jobs failed.

How to fix: split the system into several manifests, and write the aliases out.

When it is wrong: the manifest of a very large system is generated. Split it by system.

{_SOURCES}; "Billion laughs attack", https://en.wikipedia.org/wiki/Billion_laughs_attack

Risky:
    archlint: 1
    system: {{name: shop}}
    x-a: &a [*a]

Safe:
    archlint: 1
    system: {{name: shop}}
    x-a: &a [1]
    x-b: [*a, *a]
""",
}

MANIFEST_ERRORS: dict[str, ManifestError] = {
    code: ManifestError(code, name, page) for (code, name), page in _PAGES.items()
}
MANIFEST_ERROR_NAMES = tuple(key for error in MANIFEST_ERRORS.values() for key in (error.code, error.name))
"""Their codes and slugs. No check may take one."""
