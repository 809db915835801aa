# The hooks that archlint offers to other repositories; docs/gate.md and docs/reference/pre-commit.md show how to use them.
- id: archlint-changes
  name: archlint (what the commit changes)
  description: Stop a commit that adds a warning or an error. Older findings stop nothing.
  entry: archlint check --new-since HEAD --fail-on warning --allow-new-ignores
  language: python
  # Any file may decide what is deployed, and pre-commit does not count a deletion as a change.
  always_run: true
  # pre-commit hides the output of a hook that exits with 0, and with it the files that were not checked.
  verbose: true
  pass_filenames: false
  require_serial: true
  # Older ones do not say that a run is for a push.
  minimum_pre_commit_version: "2.14.0"
  # No `stages`: pre-commit before 3.2 refuses this whole file for their names, and later ones warn of the old names.
- id: archlint
  name: archlint
  description: Check all manifests of the repository, as one workspace, when one of them or archlint's configuration changes.
  entry: archlint check
  language: python
  # Manifests, archlint.toml or .archlint.toml, and the baseline. pyproject.toml is not among them: most of its
  # changes are about something else, and a name cannot tell. docs/reference/pre-commit.md has the pattern that includes it.
  files: (^|/)(([^/]*\.)?archlint\.ya?ml|\.?archlint\.toml|\.archlint-baseline\.json)$
  pass_filenames: false
  require_serial: true
- id: archlint-files
  name: archlint (changed files)
  description: Check only the manifests that change; what they refer to in other manifests is not evaluated.
  # pre-commit names the files: what the configuration excludes is then left out only by this option.
  entry: archlint check --force-exclude
  language: python
  files: (^|/)([^/]*\.)?archlint\.ya?ml$
  types: [yaml]
  require_serial: true
- id: archlint-drift
  name: archlint drift
  description: Compare a manifest with the files that it describes; `args` names them, as docs/reference/pre-commit.md shows.
  entry: archlint drift
  language: python
  files: \.(ya?ml|json|tf|tofu|tfvars|hcl|tpl|tmpl|gotmpl|j2|erb)$|(^|/)fly[^/]*\.toml$
  pass_filenames: false
  require_serial: true
