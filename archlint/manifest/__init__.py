"""Parses manifest text into validated models.

`text/` reads YAML with positions, `models/` defines the language, and `fast_path/` reads valid manifests
without pydantic.

- Each quantity is stored in a canonical unit: seconds, per second, bytes, a fraction, or USD per month.
- Findings, fingerprints, waivers and `--set` all identify a field by its field path (`field_paths.py`).
- For a live manifest, `matching.py` applies the manifest's names to the draft, and `layering.py` merges
  the two trees. `Document.layers` records which side each value came from.
"""
