"""Facts as data, with the code that loads them: technologies, laws, libraries, prices and questions.

Start at `catalogue.py`. It looks up technologies, laws, blocks, failure rates and prices, reading files on first use.

- `technologies/` has one YAML file per technology. `technology.py` is its record, `building.py` builds that record, and
  `combining.py` applies extensions and variants. `running.py`, `behaviours.py`, `conditions.py`, `guarantees.py`,
  `keys.py`, `measures.py` and `plans.py` each cover one kind of fact about it.
- `facts.py` has the records of `laws.yaml` and `failure_rates.yaml`.
- `blocks/` has capabilities, primitives and patterns, and `planning/` has prices and capacities.
- `libraries/` has the settings and defaults of libraries, `modules/` has models of Terraform registry modules, and
  `metrics/` has Prometheus metric and label names.
- `guides/`, `problems/` and `terms.yaml` hold pages for `archlint explain`.
- Each `.tsv` file is a table of facts. Some have a loader of the same name here, such as `questions.py`. For the
  others, search the repository for the file's name.
- `parsing.py` and `reading.py` parse and validate the YAML, and `source.py` records where a fact comes from.

`make schemas` writes these files, so don't edit them by hand:

- `generated/` has lookup tables of all technologies, so that a run opens few of their files. `tables.py` builds them.
- `compiled/` has JSON copies of YAML files, which load faster. `compiling.py` ignores a copy that is out of date.
- `incidents.tsv` lists the public outages in `fixtures/incidents/`.
"""
