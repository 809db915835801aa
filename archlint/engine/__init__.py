"""Runs the checks on manifests and deployment files, and builds the report.

docs/contributing/architecture.md lists the stages and the folders.

The engine only accesses checks through the registry. It looks at the traits of a check or finding
(`archlint/system/traits.py`), never at its code. `tests/engine/test_no_codes.py` enforces that.

- The runner wraps each `Finding` and its check in a `Raised`. Pydantic doesn't keep source positions, so
  a finding has a field path, which `findings/places.py` turns into a line and column. An unset field uses
  the location of its nearest ancestor that is set. Columns count code points from 1.
- Objects and resources in deployment files are wrapped as elements (`running/file_checks.py`). They are
  checked once per revision, and raise no questions.
- Findings on a draft are fingerprinted by address (`live/identity.py`), because a drafted name depends on
  its neighbours. Ignore comments in deployment files apply after a finding has moved to its line
  (`live/ignore_comments.py`).
- Findings that depend on a database driver's default become one info finding per check and system.
- A datastore that no call reaches is checked as its own entry (`SloScope.may_be_needed`).
- MAN001 to MAN006 can't be suppressed.

`findings/priority.py` sorts findings by severity, and then by kind:

- mistakes (two contradictory facts) and exceeded limits;
- the loss of a whole datastore;
- other data loss, or one failure that takes down every flow;
- irreversible harm, then other known harm, then assumed harm;
- missing practices.

Ties are broken by priority, harm and the number of dependent components. Findings that are only about the manifest come
last, unless they are errors.
"""
