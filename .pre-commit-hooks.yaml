# The hooks that archlint offers to other repositories; docs/gate.md and docs/reference/pre-commit.md show how to use them.
# Without `language_version`, pre-commit would install them with its own Python, which may be older.
- id: archlint-gate
  name: archlint gate
  description: Block a commit that adds a core risk. Existing findings don't block it, and it needs no manifest.
  entry: archlint gate
  language: python
  language_version: python3.15
  # archlint-changes has the reasons for these keys.
  always_run: true
  verbose: true
  pass_filenames: false
  require_serial: true
  minimum_pre_commit_version: "2.14.0"
- id: archlint-changes
  name: archlint (what the commit changes)
  description: Block a commit that adds a warning or an error. Existing findings don't block it.
  entry: archlint check --new-since HEAD --fail-on warning --allow-new-ignores
  language: python
  language_version: python3.15
  # Any file may decide what is deployed, and pre-commit does not count a deletion as a change.
  always_run: true
  # pre-commit hides the output of a hook that exits with 0, and with it the files that were not checked.
  verbose: true
  pass_filenames: false
  require_serial: true
  # Older versions don't tell the hook that it is running for a push.
  minimum_pre_commit_version: "2.14.0"
  # No `stages`: pre-commit before 3.2 rejects the whole file over the new names, and later versions warn about the old ones.
- id: archlint
  name: archlint
  description: Check all manifests in the repository as one workspace whenever one of them or archlint's configuration changes.
  entry: archlint check
  language: python
  language_version: python3.15
  # Manifests, archlint.toml or .archlint.toml, and the baseline. pyproject.toml is omitted, because most changes
  # to it are unrelated. docs/reference/pre-commit.md has the pattern that includes it.
  files: (^|/)(([^/]*\.)?archlint\.ya?ml|\.?archlint\.toml|\.archlint-baseline\.json)$
  # An "Incomplete" audit exits with 0, so pre-commit would only print "Passed".
  verbose: true
  pass_filenames: false
  require_serial: true
- id: archlint-files
  name: archlint (changed files)
  description: Check only the changed manifests. References to other manifests aren't checked.
  # pre-commit passes file names explicitly, so configured exclusions only apply with this option.
  entry: archlint check --force-exclude
  language: python
  language_version: python3.15
  files: (^|/)([^/]*\.)?archlint\.ya?ml$
  types: [yaml]
  verbose: true
  require_serial: true
- id: archlint-drift
  name: archlint drift
  description: Compare a manifest with the files it describes. Pass them in `args` (see docs/reference/pre-commit.md).
  entry: archlint drift
  language: python
  language_version: python3.15
  files: \.(ya?ml|json|tf|tofu|tfvars|hcl|tpl|tmpl|gotmpl|j2|erb)$|(^|/)fly[^/]*\.toml$
  pass_filenames: false
  require_serial: true
