"""Edits manifest text: writes drafts, extends hand-written files, fixes typos, and runs the language server.

Start at `fixes.py` for `--fix`, `merging.py` for `archlint import`, or `server.py` for the language server.

- Text edits: `edits.py` changes a text and leaves every other byte as it is. `values.py`, `insertion.py` and
  `removal.py` set, insert and remove fields. `comment_edits.py` edits comments, and `lines.py` has line ends and diffs.
- Fixes with one right answer: `typo_fixes.py` corrects errors with the edits of `corrections.py`, and `reading_back.py`
  verifies the result. `copies.py` removes values copied from deployment files, and `ignore_moves.py` keeps each ignore
  comment with its findings. `fingerprints.py` adds definition names and fingerprints to citations.
- Answers and results: `pasting.py` moves pasted answers to their fields, and `answer_text.py` writes them.
  `live_values.py` writes values into a live manifest, and `experiment_results.py` records the results of experiments.
- Drafts: `fitting.py` adapts a draft to a manifest's names, and `merging.py` inserts it. `questions.py` turns its unset
  fields into questions. `live_starter.py` builds the manifest of `archlint init --live`, using `main_entry.py` to find
  the main entry and `platform_parts.py` to tell a platform's parts from applications. `going_live.py` converts an
  existing manifest instead.
- The language server: `project.py` holds an editor's manifests and answers its requests. `names.py` finds names in the
  text, `figures.py` writes the hover, and `positions.py` converts positions for the protocol.
- Suggestions: `advice.py` turns a finding's `Fix` into edits for an editor or a code host. `--fix` never applies them.
"""
