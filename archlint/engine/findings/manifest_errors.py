"""MAN001 to MAN006: errors from reading and linking. They cannot be deselected, ignored or waived."""

from __future__ import annotations

from msgspec import Struct

from archlint.plugin import ERROR, Severity


class ManifestError(Struct, frozen=True):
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
    (NOT_YAML, "not-yaml"): f"""The file can't be parsed, so nothing in it was checked.

What it finds: invalid YAML or UTF-8, control characters, an empty file, multiple YAML documents, or a top level that
isn't a mapping.

Why it matters: none of the checks can run on this system.

At 3 AM: the pipeline was green only because nothing was checked.

How to fix: correct the syntax at the reported location. Indent with spaces, save the file as UTF-8, and keep one
manifest per file.

When it is wrong: never. If you see a false positive, please report it.

{_SOURCES}

Risky:
    archlint: 1
    system: [shop

Safe:
    archlint: 1
    system: {{name: shop}}
""",
    (SCHEMA_VIOLATION, "schema-violation"): """A field is unknown, missing or invalid, so checks can't use it.

What it finds: unknown keys, values outside the allowed list or range, `yes` or "no" instead of true or false, empty
values, and missing required fields. For an unknown key, the finding suggests any valid equivalent. It also
reports each pasted answer, such as `datastores.db.nodes: 2`, until `--fix` moves it into place.

Why it matters: a misspelt field is treated as not set, so the checks that need it can't run.

At 3 AM: retries were never limited, because of the typo in `retires: {attempts: 2}`.

How to fix: apply the fix shown in the finding, or run `--fix` to apply the unambiguous ones automatically. Use `none`
if something doesn't exist, and omit the field if you don't know. Prefix custom fields with `x-`.

When it is wrong: the field comes from a newer manifest format than this version of archlint supports.

Sources: the manifest schema, `archlint schema`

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
    ("MAN003", "duplicate-key"): f"""A name is defined twice, so one definition would be ignored.

What it finds: a duplicate key in a mapping, a component name that is already used in another section, or two manifests
in the same run with the same system name.

Why it matters: only one of the two definitions would take effect, and readers can't tell which.

At 3 AM: someone corrected the values last week, but in the duplicate that is ignored.

How to fix: rename or remove one of the two. The finding shows both locations.

When it is wrong: never. If you see a false positive, please report it.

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
    ): """A name isn't declared, so the dependency is missing from all results.

What it finds: a reference to an undeclared component, topic, team, zone, flow or operation, or an ambiguous name that
matches two components. Teams and zones are checked only if the manifest has `teams` or `topology`.

Why it matters: the dependency is missing from all path, load and failure analysis. Checks that need it can't run, but
all others still do.

At 3 AM: the dependency that fails is the one missing from the manifest.

How to fix: correct the name, or add the missing declaration. Use `system/component` to refer to a component in another
system.

When it is wrong: the name is declared by another system whose manifest isn't part of this run. Use `system/component`.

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

What it finds: a missing unit (`peak: 1200`), the wrong kind of unit (`timeout: 5/s`), an ambiguous unit (`800G`), or
another tool's notation (`1200 rps`, `512Mi`, `500m` for CPU, `1m30s`).

Why it matters: 50 could mean 50 ms (a fast response) or 50 s (an outage), so archlint doesn't guess.

At 3 AM: a timeout that was meant to be 500 ms turns out to be 500 s.

How to fix: use the unit suggested in the finding, as in 1200/s, 50ms, 800GB or 99.9%.

When it is wrong: never. Only 0 can be written without a unit.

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

What it finds: a file larger than 16 MiB, more than 64 levels of nesting, or YAML aliases that are recursive or expand
to more than 100,000 values.

Why it matters: a file like this is either a mistake or an attack. Parsing it would hang the pipeline or exhaust its
memory.

At 3 AM: the build machine ran out of memory, and all its jobs failed.

How to fix: split the system into several manifests, and replace the aliases with their values.

When it is wrong: the file is a generated manifest for a very large system. Split it into one manifest per system.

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
