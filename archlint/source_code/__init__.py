"""Reads keys, numbers, duplicate checks and settings from application code.

Code is never run. It can hold secrets, so no text of it may reach a report or a cache, except as a setting.

- `syntax/` parses each language into one shared tree, finds its comments, and resolves names across files.
- `settings/` evaluates what code gives to a library, with a deployment's variables. Its `text_reader.py` serves the
  languages without a grammar.
- `merges.py` tells both `settings/` and `tracing/` how a call merges mappings.
- `tracing/` follows a function and its helpers symbolically. The result lists its calls, with their arguments and the
  conditions under which they happen. Most refactorings don't change it.
- `readers/` finds a value in such a trace, and compares it with the trace of another revision.
- `retries/` finds the writes that a retry can duplicate, in a whole application.
- `verifier.py` is the entry point. It chooses what to trace, and `shortcut.py` spares most edits that work.
- `citations/` applies all this to the code that a manifest cites. No other part knows of manifests or git.

A reader guesses, so a wrong guess must cost a review, and neither pass harm nor block:

- `self_test.py` drops a reader that doesn't notice when the cited code is cut.
- `readers/key_uses.py`, `untraced.py` and `references/` ask about the edits that no reader explains.
- `unparsed.py` decides whether a statement that the grammar rejects matters, and `budget.py` limits the work.
- `call_outlines.py` passes the harmless edits of a call that is cited for having no safeguard.

What differs between languages and libraries is data: `grammars.tsv`, `syntax_roles.tsv` and `code_words.tsv` in
`knowledge/`.
"""
