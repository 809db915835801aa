"""Reads files from the disk, from git and from the cache.

Start at `tree.py`. A `Tree` is what the readers of a repository see: the disk, or the disk with some files replaced.

- Trees: `overlay.py` replaces the files, and `checkout.py` presents a commit that way, without checking it out.
  `sparse.py` supplies the files that a sparse checkout omits.
- Paths: `boundary.py` keeps a repository's paths and links inside it, `links.py` recognises links, and `paths.py`
  converts paths to forward slashes.
- Searching: `discovery.py` finds manifests, and `live_manifests.py` tells live ones from plain ones. `gitignore.py` and
  `belonging.py` decide which files count, and `inventory.py` records what was read or skipped. `input_split.py` says
  which deployment files the gate compares beside the manifests.
- Revisions: `revision.py` is the base, `base_manifests.py` has its manifests, and `newer.py` is the head. `files.py` is
  the interface for reading configuration from the disk or the base. `git.py` and `blobs.py` read git's objects.
- Bases: `hook.py` chooses the change and the trust in its author under pre-commit and in CI. `ci.py` has the variables
  of each CI system, and `branch_builds.py` the base of a build without a pull request.
- Caching: `disk_cache.py` stores entries, and `keys.py` has parts of their keys. `import_cache.py` caches results made
  from deployment files, and `blanking.py` keeps those files' words off the disk, because any word may be a password.
  `reads.py` and `listings.py` record what a result depends on.
- Output: `errors.py` has the errors that the user must fix, `log.py` the debug log, and `activity.py` the progress of a
  run. `shell.py` quotes commands for hints, and `starter.py` is what `archlint init` writes if it can't draft anything.
"""

import time

STARTED = time.time()
"""When this process began to read archlint. Every command imports this package at its start."""
