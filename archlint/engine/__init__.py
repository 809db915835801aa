"""Runs the checks on manifests and deployment files, and builds the report.

docs/contributing/architecture.md lists the stages and the folders.
The engine meets checks only through the registry, and knows none by its code: it asks a check or a finding for its
traits (`archlint/traits.py`). `tests/engine/test_no_codes.py` holds that.

- The runner wraps each `Finding` as `Raised`, with its check. Pydantic would lose positions, so a finding names a
  route, which `findings/places.py` turns into a line and a column. If the field is not stated, that is the place of its
  nearest stated ancestor. Columns count code points from 1.
- Objects and resources of deployment files get the form of elements (`running/file_checks.py`). They are checked once
  for each revision, and raise no questions.
- Drafted findings get their fingerprints by address (`live/identity.py`), because a drafted name depends on its
  neighbours. Ignore comments in deployment files act after a finding has moved to its line (`live/ignoring.py`).
- What rests on the default of a store's driver is one information for each check and system. A store that no call
  reaches is judged as an entry of its own (`SloScope.may_be_needed`).
- MAN001 to MAN006 are never accepted.

Findings are sorted by severity. Then mistakes (two facts that contradict each other) come before choices. Then follow
`findings/priority.py`, the harm, and the number of components that depend on the place. On one path that gives:

- most requests fail today or within a month;
- each timeout or crash can damage data, then each peak overloads;
- one failure loses data: a whole store, then its last writes;
- a deploy, a crash or a zone stops a flow;
- missing tests, slower repairs and cost.
"""
