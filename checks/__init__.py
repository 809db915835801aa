"""The built-in checks: one module per law or topic. `make schemas` finds them, and lists them in `index.py`.

- A check has four outcomes for an element: fired, clear, not evaluated, not applicable. It is not evaluated only if the
  verdict depends on what is missing. A sum that exceeds its limit by the stated parts alone fires.
- A check asks an analysis, and derives no fact again. `tests/checks/properties/test_raw_fields.py` rejects a check
  that reads a field which an analysis owns.
- The structure decides that there is a finding; the figures decide how bad it is. A small share or a lax objective
  lowers the severity, and never removes the finding. No category and no word under `patterns` is an exemption: a stated
  control counts by its figures.
- A worse value never gets a milder verdict, and a check subsumes only findings that are no worse than its own.
  `tests/checks/properties/test_one_changed_fact.py` tests these and more properties, and lists each exception
  with its reason.
- A finding that rests on a default or an estimate has `assumes`, and is at most a warning. For a technology's
  default, it also has the trait `ASSUMED_DEFAULT`.
- A finding points to the field that its first remedy changes.
- A missing test breaks nothing, so it does not get the harm of what it would find. `harms.py` grades overload.
- If more load cannot take the findings of a check away, give it `Trait.GROWS_WITH_LOAD`. The tables in
  `fixtures/sweeps/` test that no added field hides a finding, and that each ceiling is compared.
- The rule of a capability (`capabilities/`) says for each hop that it is broken, kept or open. What a technology gives
  is data, under `guarantees` in its file.
- A check is imported only when a manifest has something for it. `index.py` holds what a run must know before that.
"""
