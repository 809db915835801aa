"""The page on the three ways to suppress a finding."""

from __future__ import annotations

from archlint.report.pages.explanation import Explanation

TOPICS = (
    "ignore", "ignores", "ignore-comment", "ignore-comments", "noqa", "nolint", "suppress", "suppressed", "suppressing",
    "suppression", "silence", "waiver", "baseline", "baselines",
)  # fmt: skip
"""Topics that lead to this page. `waivers` is not among them: it is a field, and has its own page."""

_SUMMARY = "A suppressed finding doesn't fail the run. There are three ways to suppress one."
_COMMENT = """\
Add `# archlint: ignore[LAW121] reason` at the end of the reported line, or on
its own line above it. With `--from`, put the comment in the deployment file."""
_WAIVER = """\
Add an entry to `waivers`. The finding is reported again after the `until` date.
`archlint check --format full` shows each finding's `path`."""
_BASELINE = """\
Run `archlint baseline write` and commit the file. Then run
`archlint check --baseline .archlint-baseline.json`. A finding is reported again
if it gets over 10% worse. `archlint baseline prune` removes fixed findings."""
_SECTIONS = {
    "Ignore comment: suppress a false positive": _COMMENT,
    "Waiver: accept a real risk until a set date": _WAIVER,
    "Baseline: suppress existing findings and report only new ones": _BASELINE,
}
_JSON_SECTIONS = {
    "An ignore comment: the finding is wrong here": _COMMENT,
    "A waiver: the risk is real, and accepted until a date": _WAIVER,
    "A baseline: accept all of today, and report only what is new": _BASELINE,
}
"""The same sections under their released JSON keys."""
_EXAMPLE = """\
archlint: 1
system: {name: shop}
services:
  # archlint: ignore[LAW120] the provider keeps a standby
  web: {replicas: 1, calls: [db]}
datastores:
  db: {backup: none}
flows: {buy: {entry: web, slo: 99.9%}}
waivers:
  - check: OPS010
    path: datastores.db
    owner: team-shop
    reason: holds only test data before the launch
    until: 2027-03-31"""


def explanation_of_accepting() -> Explanation:
    item = {"summary": _SUMMARY, "sections": _JSON_SECTIONS, "example": _EXAMPLE}
    examples = {"An ignore comment and a waiver": _EXAMPLE}
    return Explanation("guide", "Suppress a finding", _SUMMARY, {}, _SECTIONS, examples, item)
