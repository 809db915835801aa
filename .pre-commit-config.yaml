# For work on archlint itself: `pip install pre-commit && pre-commit install`.
# A hook of the repository that it stands in has to be `local`: pre-commit would otherwise check with an older commit.
# Nothing is needed but what `make` needs, and nothing is fetched but packages of Python.
repos:
  - repo: local
    hooks:
      # As in .pre-commit-hooks.yaml, but with the working tree's own archlint, and on healthy systems only.
      - id: archlint-files
        name: archlint (changed files)
        entry: bash -c 'make --silent .venv/.run && exec .venv/bin/archlint check "$@"' archlint
        language: system
        files: ^fixtures/systems/([^/]*\.)?archlint\.ya?ml$
        exclude: ^fixtures/systems/payments-risky\.
        types: [yaml]
        require_serial: true
      - id: ruff-check
        name: ruff check
        entry: ruff check --force-exclude
        language: python
        additional_dependencies: ["ruff>=0.17"]
        types_or: [python, pyi]
        require_serial: true
      - id: ruff-format
        name: ruff format
        entry: ruff format --check --force-exclude
        language: python
        additional_dependencies: ["ruff>=0.17"]
        types_or: [python, pyi]
        require_serial: true
