"""The built-in checks, with one module per law or topic. `make schemas` lists them in `index.py`.

Each folder is a check family, except `fixes/` and `findings/`, which hold the code that families share.

- A check has four possible outcomes for an element: fired, clear, not evaluated and not applicable. "Not evaluated" is
  only for a result that depends on a missing value. If the known parts of a sum already exceed the limit, the check
  fires.
- A check gets its facts from an analysis, and never derives them again.
  `tests/checks/properties/test_raw_fields.py` rejects a check that reads a field owned by an analysis.
- The structure determines whether there is a finding, and the numbers determine its severity. A small share or a loose
  SLO lowers the severity, but never removes the finding. Neither a category nor a `patterns` entry is an exemption,
  because a declared control is assessed by its values.
- A worse value never gets a milder result, and a check only subsumes findings that are no worse than its
  own. `tests/checks/properties/test_one_changed_fact.py` tests these and other properties, and lists each
  exception with its reason.
- A finding that depends on a default or an estimate sets `assumes`, and is at most a warning. For a technology's
  default, it also has the `ASSUMED_DEFAULT` trait.
- A finding points to the field that its first fix changes.
- A missing test breaks nothing, so it doesn't inherit the harm of the failure it would reveal.
  `findings/harms.py` grades overload.
- If more load can never clear a check's findings, give it `Trait.GROWS_WITH_LOAD`. The tables in
  `fixtures/sweeps/` test that adding a field never hides a finding, and that every limit is compared.
- A capability rule (`capabilities/`) marks each hop as broken, kept or unknown. A technology's guarantees
  are data, under `guarantees` in its file.
- A check is only imported when a manifest has something for it to check. `index.py` has what a run needs
  to know before then.
"""
