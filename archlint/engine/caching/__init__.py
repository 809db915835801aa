"""Checks large workspaces system by system, caches the results, and spreads the remaining work across cores.

- Each file is outlined separately. The outlines determine each system's neighbourhood: the files that can
  affect its results. That means the system and everything upstream or downstream of it. With retries, a
  shared datastore, a single point of failure or a quota, it includes the other callers too. A check that
  reads more needs a rule in `neighbourhoods.py`.
- A system's cache key covers the text of its neighbourhood. On a cache miss, the system is checked with only its
  neighbourhood linked. The report is assembled from one part per file. If one system's finding is located in another,
  the two are checked and cached together.
- Multiple cores are used when there are at least 800 kB of manifests to check, except on Windows.
- A report on deployment files is keyed by everything its drafts requested from their `Tree`
  (`reports.py`), so importers must not read files any other way. A file name search is recorded with its
  pattern (`files/listings.py`), so a new file that doesn't match leaves the cache valid.
- A Helm release is keyed by its templates and values. A root module is expanded with its own
  `Repository`, and keyed by what it requested from it (`selection/isolation.py`). After an edit, only the
  releases and modules that read the file are rendered again, but the whole system is drafted for both
  revisions.
- `files/blanking.py` strips the files' words from cached releases and modules, because any word may be a
  password. A release or module that computes a new word, as `b64enc` does, isn't cached.
- Cached results expire daily, except in a gate run that finds no deployed change and prints neither JSON nor SARIF.
  They also expire when a waiver does, or when archlint, Python, a library, the settings, technologies, prices or a
  topology change. With rule files, any change invalidates them.
"""
