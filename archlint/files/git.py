"""Reads old files from the objects of a git repository: nothing is checked out, nothing is written."""

from __future__ import annotations

import os
import re
import subprocess
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from itertools import pairwise
from pathlib import Path

from msgspec import Struct

from archlint.files.errors import UsageError

_HOOK_VARIABLES = frozenset({"GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_PREFIX"})
"""Variables that git sets for its hooks. They describe the hook's folder, so they must not reach our calls of git."""

_NO_FILTER = ("clean=", "process=", "required=false")

_OFFLINE = {"GIT_ALLOW_PROTOCOL": "none"}
"""With this a partial clone cannot fetch, and so starts no program that its configuration names for a transport."""
_DEFAULT_BRANCHES = ("HEAD", "main", "master")
_OLDEST_GIT = (2, 18)
"""The first whose `status` knows `--no-renames`."""
_WRONG_USAGE = 129
_BRANCHES, _REMOTES = "refs/heads/", "refs/remotes/"
_REF_NAME = re.compile(r"(?:[^~^:@]|@(?!\{)){1,1000}")
"""The start of a revision such as `main~2` or `main@{1}`."""
_IS_UNAMBIGUOUS = re.compile(r"HEAD|[0-9a-f]{40,64}")
_NO_COMMIT = "0" * 40
_FILE_HEADER = re.compile(rb"([0-9a-f]+) blob ([0-9]+)")

HEAD = "HEAD"
UNTRACKED = "??"
LINK, SUBMODULE = "120000", "160000"
FETCH_ALL = "fetch the full history with `git fetch --unshallow`, or `fetch-depth: 0` in GitHub Actions"


class Blob(Struct, frozen=True):
    """A file of a commit: its path from the root, its mode (LINK, SUBMODULE or a file's), and its object id."""

    path: str
    mode: str
    id: str


class Index(Struct, frozen=True):
    """The entries of the index that the disk does not show: submodules, and what a sparse checkout has `skipped`."""

    submodules: list[Blob]
    skipped: list[Blob]


class Repository(Struct, frozen=True):
    """A repository with a working tree, whose root is `root` (links resolved).

    `index` is the file that a commit is being made from, where that is not the usual one.
    """

    root: Path
    index: str = ""

    def head(self) -> str:
        """Return the id of the commit that is checked out, or "" before the first commit."""
        return _decode_line(self._git("rev-parse", "--verify", "--quiet", f"{HEAD}^{{commit}}").stdout)

    def merge_base(self, *commits: str) -> str:
        """Return the best common ancestor of the first commit and the others, or "" if there is none."""
        return _decode_line(self._git("merge-base", "--", *map(self._full_name, commits)).stdout)

    def is_ancestor(self, commit: str, descendant: str) -> bool:
        """Return whether a commit is in the history of another, or is that commit."""
        names = map(self._full_name, (commit, descendant))
        return self._git("merge-base", "--is-ancestor", "--", *names).returncode == 0

    def has_missing_history(self, commits: Sequence[str], base: str) -> bool:
        """Return whether a shallow clone lacks a part of the history of `commits` that `base` may not have."""
        if not self.is_shallow():
            return False
        ends = self._git_output("rev-list", "--max-parents=0", *commits, "--not", base, "--").split()
        return any(self.recorded_parents(_decode_line(commit)) for commit in ends)

    def remote_branches(self) -> list[str]:
        """Return the names of the fetched branches of `origin`, such as `main`."""
        names = self._git_output("for-each-ref", "--format=%(refname:lstrip=3)", f"{_REMOTES}origin/")
        return os.fsdecode(names).split()

    def branch_forked_from(self, branches: Sequence[str], default: str) -> str | None:
        """Return the remote branch that HEAD shares its newest commit with, unless `default` has that commit too.

        Only the first parents of a branch count, because it may have merged an earlier state of HEAD.
        """
        if not branches or not self.has(default):
            return None
        refs = [_REMOTES + branch for branch in branches]
        outside_default = ("--not", self._full_name(default), "--")
        on_branches = set(self._git_output("rev-list", "--first-parent", *refs, *outside_default).split())
        own = self._git_output("rev-list", "--topo-order", HEAD, *outside_default).split()
        fork = next((_decode_line(commit) for commit in own if commit in on_branches), None)
        if fork is None:
            return None
        name = self._git_output("for-each-ref", "--count=1", "--format=%(refname:lstrip=2)", "--contains", fork, *refs)
        return os.fsdecode(name).strip()

    def published_ancestors(self, commit: str, base: str) -> list[str]:
        """Return the newest commits in the history of `commit` that a remote has, and that `base` does not contain."""
        lines = self._git_output("rev-list", "--boundary", commit, "--not", base, "--remotes", "--").split()
        # Git prints the commits that no remote has, then their other parents, each after a `-`.
        published = [_decode_line(line[1:]) for line in lines if line.startswith(b"-")] if lines else [commit]
        newest = self._git_output("merge-base", "--independent", base, *published).split()
        return sorted(set(map(_decode_line, newest)) - {base})

    def merge_heads(self) -> list[str]:
        """Return the commits that are being merged into HEAD."""
        file = self.root / os.fsdecode(self._git_output("rev-parse", "--git-path", "MERGE_HEAD").removesuffix(b"\n"))
        # The hook of a merge without conflicts gets the commits as names of environment variables.
        from_environment = [name.removeprefix("GITHEAD_") for name in os.environ if name.startswith("GITHEAD_")]
        commits = file.read_text("ascii", "replace").split() if file.is_file() else sorted(from_environment)
        return [commit for commit in commits if commit.isalnum() and self.has(commit)]

    def ignored(self, folder: str) -> list[str]:
        """Return the untracked paths that any list of git ignores. A folder means all in it.

        `folder` is where to look: a path from the root with a slash at its end, or "".
        """
        options = ("-z", "--others", "--ignored", "--exclude-standard", "--directory")
        command = ("--literal-pathspecs", "ls-files", *options, "--", folder or ".")
        listing = _stdout_or_raise(_run_git(self.root, command, variables=_OFFLINE))
        return [path.removesuffix("/") for path in os.fsdecode(listing).split("\0") if path]

    def read_index(self) -> Index:
        submodules, skipped = [], []
        # A line is `TAG MODE ID STAGE`, a tab, and the path.
        for line in os.fsdecode(self._git_output("ls-files", "-t", "--stage", "-z")).split("\0"):
            if line.startswith("S ") or line.startswith(SUBMODULE, 2):
                header, _, path = line.partition("\t")
                tag, mode, object_id, _ = header.split(" ")
                if tag == "S":
                    skipped.append(Blob(path, mode, object_id))
                if mode == SUBMODULE:
                    submodules.append(Blob(path, mode, object_id))
        return Index(submodules, skipped)

    def blobs(self, commit: str) -> list[Blob]:
        """Return the files of a commit, sorted by path. A submodule counts as one file, whose id is its commit."""
        lines = self._git_output("ls-tree", "-r", "-z", "--full-tree", commit).split(b"\0")
        return list(_parse_ls_tree(lines))

    def missing_objects(self) -> set[str]:
        """Return the ids of the objects of HEAD that a partial clone has not fetched."""
        if not self._is_partial():
            return set()
        lines = self._git_output("rev-list", "--objects", "--no-walk", "--missing=print", HEAD, "--").split(b"\n")
        return {_decode_line(line[1:]) for line in lines if line.startswith(b"?")}

    def has(self, commit: str) -> bool:
        """Return whether the repository has the commit."""
        return self._git("cat-file", "-e", f"{self._full_name(commit)}^{{commit}}").returncode == 0

    def _full_name(self, revision: str) -> str:
        """Return a revision with the full name of its branch, because git prefers a tag with the same short name."""
        name = _REF_NAME.match(revision)
        if not name or _IS_UNAMBIGUOUS.fullmatch(name[0]):
            return revision
        prefixes = ("", _REMOTES, _BRANCHES) if "/" in name[0] else (_BRANCHES,)
        refs = [ref for prefix in prefixes if (ref := prefix + name[0]).startswith("refs/")]
        # Nothing may stand in for a branch that hasn't been fetched.
        is_remote = revision.startswith(("origin/", _REMOTES))
        existing = os.fsdecode(self._git_output("for-each-ref", "--format=%(refname)", *refs)).split()
        found = next((ref for ref in refs if ref in existing and (ref.startswith(_REMOTES) or not is_remote)), None)
        if found is None:
            return _NO_COMMIT if is_remote else revision
        return found + revision[name.end() :]

    def has_staged_changes(self) -> bool:
        return self._git("diff-index", "--cached", "--quiet", HEAD, "--").returncode != 0

    def changed_between(self, commit: str, other: str) -> list[str]:
        """Return the paths that differ between two commits."""
        listing = self._git_output("diff-tree", "-r", "-z", "--name-only", "--no-renames", commit, other, "--")
        return list(filter(None, os.fsdecode(listing).split("\0")))

    def status(self) -> dict[str, str]:
        """Return the two letters of `git status` for each path that differs from HEAD; `??` if it is not tracked."""
        # Git would run filters to compare the files, so they are switched off.
        filters = self._installed_filters()
        settings = [word for name in filters for key in _NO_FILTER for word in ("-c", f"filter.{name}.{key}")]
        # A submodule has its own filters, so only its commit is compared.
        options = ("--porcelain", "-z", "--no-renames", "--untracked-files=all", "--ignore-submodules=dirty")
        lines = filter(None, os.fsdecode(self._git_output(*settings, "status", *options)).split("\0"))
        # Each line is the two letters, a space and the path.
        states = {line[3:].removesuffix("/"): line[:2] for line in lines}
        # Without its filter, a filtered file may wrongly look edited. Its size and modification time decide.
        edited = [path for path, state in states.items() if state == " M"]
        untouched = self._unchanged_by_stat(self.filters(edited)) if filters and edited else ()
        return {path: state for path, state in states.items() if path not in untouched}

    def _unchanged_by_stat(self, paths: Collection[str]) -> set[str]:
        """Return the paths whose modification time and size are the same as in the index."""
        # Git compares the content of a file that was written in the same second as the index. Without its filter, that
        # content always differs.
        listing = os.fsdecode(self._git_output("ls-files", "-z", "--debug")) if paths else ""
        untouched = set()
        # Each path is followed by a zero byte and by lines such as `  mtime: 1700000000:5`.
        for before, details in pairwise(listing.split("\0")):
            path = before.rpartition("\n")[2]
            if path in paths:
                stat = os.lstat(self.root / path)
                seconds, nanoseconds = divmod(stat.st_mtime_ns, 10**9)
                if f"mtime: {seconds}:{nanoseconds}\n" in details and f"size: {stat.st_size}\t" in details:
                    untouched.add(path)
        return untouched

    def _installed_filters(self) -> list[str]:
        """Return the names of the filters in git's configuration. Raises UsageError if `git -c` cannot disable one."""
        keys = self._git("config", "-z", "--name-only", "--get-regexp", r"^filter\..*\.(clean|smudge|process)$").stdout
        names = {key.removeprefix("filter.").rpartition(".")[0] for key in os.fsdecode(keys).split("\0") if key}
        if any("=" in name for name in names):
            raise UsageError("a filter name in the git configuration contains `=`; rename the filter")
        return sorted(names)

    def filters(self, paths: Sequence[str]) -> dict[str, str]:
        """Return the name of the installed git filter, such as git-crypt, for each of the paths that has one."""
        if not paths:
            return {}
        request = b"".join(os.fsencode(path) + b"\0" for path in paths)
        # Git prints three fields per file: the path, the attribute's name and its value.
        fields = os.fsdecode(self._git_output("check-attr", "-z", "--stdin", "filter", stdin=request)).split("\0")
        filter_by_path = {
            path: name for path, name in zip(fields[::3], fields[2::3], strict=False) if name != "unspecified"
        }
        if not filter_by_path:
            return {}
        installed = self._installed_filters()
        return {path: name for path, name in filter_by_path.items() if name in installed}

    def fetch_changed(self, commit: str) -> None:
        """In a partial clone, fetch the objects of all files that changed between the commit and HEAD."""
        # Git fetches one object at a time, but all at once when it has to count changed lines.
        if self._is_partial():
            self._git("diff-tree", "-r", "--shortstat", "--no-renames", commit, HEAD, "--")

    def sizes(self, blobs: Sequence[Blob]) -> list[int | None]:
        """Return the size of each blob in bytes, or None for a blob that git does not have."""
        request = "".join(f"{blob.id}\n" for blob in blobs).encode()
        try:
            lines = self._git_output("cat-file", "--batch-check=%(objectsize)", stdin=request).splitlines()
        except _GitError as error:  # of a partial clone
            names = ", ".join(blob.path for blob in blobs[:3]) + (" and more" if blobs[3:] else "")
            raise UsageError(f"git can't fetch the base versions of {names}: {error}") from error
        return [int(line) if line.isdigit() else None for line in lines]

    def first_bytes(self, blob: Blob, at_most: int) -> bytes:
        """Return the first `at_most` bytes of a blob, or all for -1. The blob may be too large for memory."""
        command, environment = _git_command(self.root, ("cat-file", "blob", blob.id))
        with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, env=environment) as git:
            assert git.stdout is not None
            return git.stdout.read(at_most)

    def contents(self, blobs: Sequence[Blob]) -> list[bytes]:
        """Return the bytes of each blob, all read by one git process."""
        if not blobs:
            return []
        request = "".join(f"{blob.id}\n" for blob in blobs).encode()
        return list(_split_batch_output(self._git_output("cat-file", "--batch", stdin=request), blobs))

    def versions(self, path: str, limit: int) -> list[bytes]:
        """Return a file's content after each of the last `limit` commits that changed it, newest first."""
        commits = self._git_output("rev-list", "--first-parent", f"-{limit}", "HEAD", "--", f":(literal){path}").split()
        return self.contents([Blob(path, "", f"{_decode_line(commit)}:{path}") for commit in commits])

    def files_in_commits(self, names: Sequence[tuple[str, str]], at_most: int) -> list[bytes | None]:
        """Return the first `at_most` bytes of each file, given as a commit and a path. None means no such file."""
        if not names:
            return []
        request = b"".join(os.fsencode(f"{commit}:{path}") + b"\n" for commit, path in names)
        object_ids: list[str | None] = []
        sizes = {}
        for line in self._git_output("cat-file", "--batch-check", stdin=request).splitlines():
            if header := _FILE_HEADER.fullmatch(line):
                blob = Blob("", "", _decode_line(header[1]))
                sizes[blob] = int(header[2])
                object_ids.append(blob.id)
            else:
                object_ids.append(None)
        # Small files are read in one batch. Large ones are read one by one, so that they can be truncated.
        small = [blob for blob, size in sizes.items() if size <= at_most]
        contents = {blob.id: content for blob, content in zip(small, self.contents(small), strict=True)}
        contents |= {blob.id: self.first_bytes(blob, at_most) for blob in sizes if blob.id not in contents}
        return [contents[object_id] if object_id else None for object_id in object_ids]

    def file_history(self, commit: str, path: str) -> dict[str, list[str]]:
        """Return the commits that changed a file since it was added, newest first, each with its parents among them."""
        arguments = ("rev-list", "--parents", "--topo-order", "--remove-empty", commit, "--", f":(literal){path}")
        rows = (line.split() for line in _decode_line(self._git_output(*arguments)).splitlines())
        return {row[0]: row[1:] for row in rows}

    def first_parents(self, commit: str, limit: int) -> list[str]:
        """Return at most `limit` ancestors of a commit along its first parents, newest first."""
        return _decode_line(
            self._git_output("rev-list", "--first-parent", "--skip=1", f"-{limit}", commit, "--")
        ).split()

    def recorded_parents(self, commit: str) -> list[str]:
        """Return the parents that a commit names, also those that a shallow clone doesn't have."""
        header = self._git_output("cat-file", "commit", commit).partition(b"\n\n")[0]
        return [_decode_line(line[7:]) for line in header.split(b"\n") if line.startswith(b"parent ")]

    def default_branch(self, remote: str) -> str | None:
        """Return the ref of a remote's default branch, or None if none was fetched."""
        return next(filter(self.has, (f"refs/remotes/{remote}/{name}" for name in _DEFAULT_BRANCHES)), None)

    def default_branch_name(self) -> str | None:
        """Return a name such as `origin/main`, or a local branch if no remote has one. None if there is neither."""
        remotes = self._remotes()
        if ref := self.default_branch(remotes[0] if len(remotes) == 1 else "origin"):
            # This also follows `origin/HEAD` to its branch.
            full_name = os.fsdecode(self._git_output("rev-parse", "--symbolic-full-name", ref))
            return full_name.strip().removeprefix(_REMOTES)
        configured = os.fsdecode(self._git("config", "init.defaultBranch").stdout).split()
        return next((name for name in ("main", "master", *configured) if self.has(f"refs/heads/{name}")), None)

    def content_in_default_branch(self, path: str) -> bytes:
        """Return a file's content in the default branch. Raises UsageError if the branch or file does not exist."""
        branch = self.default_branch("origin") or next(filter(self.has, ("main", "master")), "main")
        return self._git_output("cat-file", "blob", f"{self._full_name(branch)}:{path}")

    def resolve(self, revision: str) -> str:
        """Return the id of the commit that a revision names. Raises UsageError if there is none."""
        reject_invalid_revision(revision)
        commit = f"{self._full_name(revision)}^{{commit}}"
        process = self._git("rev-parse", "--verify", "--quiet", "--end-of-options", commit)
        if process.returncode == 0 and not process.stdout.startswith(b"^"):  # `^main` is all but main
            return _decode_line(process.stdout)
        if revision == HEAD:
            raise UsageError("the repository has no commits to compare with yet")
        raise UsageError(f"unknown git revision `{revision}`; {self._how_to_get(revision)}")

    def in_remotes(self, revision: str) -> list[str]:
        """Return the names that a revision has in the fetched remotes, such as `origin/main` for `main`."""
        if re.match(rf"{HEAD}\b", revision):  # `origin/HEAD~1` is not what `HEAD~1` means
            return []
        remotes = self._remotes()
        # Anyone who can push may name a branch like a commit, or like a remote's branch.
        if _IS_UNAMBIGUOUS.fullmatch(revision) or revision.partition("/")[0] in remotes:
            return []
        return list(filter(self.has, (f"{remote}/{revision}" for remote in remotes)))

    def _remotes(self) -> list[str]:
        return os.fsdecode(self._git("remote").stdout).split()

    def _how_to_get(self, revision: str) -> str:
        """Return what to do about a revision that the repository does not have."""
        if names := self.in_remotes(revision):
            return f"use one of {', '.join(f'`{name}`' for name in names)}"
        return self.how_to_get_branches()

    def how_to_get_branches(self) -> str:
        if self.is_shallow():
            return f"this is a shallow clone, so {FETCH_ALL}"
        return "run `git fetch` to get remote branches, or `git branch --all` to list branches"

    def _require_supported_git(self) -> None:
        """Raise UsageError if git is too old."""
        version = re.search(r"(\d{1,4})\.(\d{1,4})", os.fsdecode(self._git("version").stdout))
        if version and (int(version[1]), int(version[2])) < _OLDEST_GIT:
            raise UsageError(f"archlint requires git {'.'.join(map(str, _OLDEST_GIT))} or later, found {version[0]}")

    def _is_partial(self) -> bool:
        return self._git("config", "--get-regexp", r"^remote\..*\.promisor$").returncode == 0

    def is_shallow(self) -> bool:
        return _decode_line(self._git_output("rev-parse", "--is-shallow-repository")) == "true"

    def _git(self, *arguments: str, stdin: bytes = b"") -> subprocess.CompletedProcess[bytes]:
        """Run git in this repository and return the finished process, whatever its exit code."""
        return _run_git(self.root, arguments, stdin, {"GIT_INDEX_FILE": self.index} if self.index else None)

    def _git_output(self, *arguments: str, stdin: bytes = b"") -> bytes:
        """Run git in this repository and return its standard output. Raises _GitError if git fails."""
        process = self._git(*arguments, stdin=stdin)
        if process.returncode == _WRONG_USAGE:
            self._require_supported_git()
        return _stdout_or_raise(process)


def reject_invalid_revision(revision: str) -> None:
    """Raise UsageError for a text that cannot be a revision, and that git might take for an option."""
    if revision.startswith("-") or not revision.isprintable() or not revision.strip():
        raise UsageError(f"invalid git revision `{revision}`")


def repository_around(folder: Path) -> Repository:
    """Return the git repository that contains a folder.

    Raises UsageError if the folder is in no working tree, or in one that git does not trust.
    """
    # Run git in the folder that has the `.git`. A folder on the way there may hold the files of a repository. Git would
    # use that one, and its configuration can name programs to run.
    root_of_git = next((above for above in (folder, *folder.parents) if (above / ".git").exists()), folder)
    try:
        root = _stdout_or_raise(_run_git(root_of_git, ("rev-parse", "--show-toplevel")))
    except _OtherOwnerError:
        raise
    except _GitError as error:
        raise UsageError(f"{folder} is not in a git working tree: {error}") from error
    real = os.path.realpath(os.fsdecode(root.removesuffix(b"\n")))
    # During a commit, git may give its hook a temporary index. That only applies to the hook's own repository.
    index = os.environ.get("GIT_INDEX_FILE", "")
    is_in_commit = real == os.path.realpath(os.curdir) and os.path.isfile(index)
    return Repository(Path(real), os.path.abspath(index) if is_in_commit else "")


class _GitError(UsageError):
    """An error message of git itself."""


class _OtherOwnerError(_GitError):
    """Git does not trust a repository of another user. The message has git's own advice."""


def _run_git(
    folder: Path, arguments: Sequence[str], stdin: bytes = b"", variables: Mapping[str, str] | None = None
) -> subprocess.CompletedProcess[bytes]:
    command, environment = _git_command(folder, arguments)
    environment |= variables or {}
    return subprocess.run(command, input=stdin, capture_output=True, env=environment, check=False)


def _git_command(folder: Path, arguments: Sequence[str]) -> tuple[list[str], dict[str, str]]:
    """Return the command line and the environment that run git in a folder without prompts, hooks or a monitor."""
    environment = {name: value for name, value in os.environ.items() if name not in _HOOK_VARIABLES}
    environment |= {"LC_ALL": "C", "GIT_TERMINAL_PROMPT": "0", "GIT_OPTIONAL_LOCKS": "0"}
    settings = ("-c", "safe.bareRepository=explicit", "-c", "core.fsmonitor=", "-c", f"core.hooksPath={os.devnull}")
    return [_git_executable(), *settings, "-C", os.path.abspath(folder), *arguments], environment


def _git_executable() -> str:
    """Return the absolute path of git. Raises UsageError if git is not on the PATH."""
    # With a bare name, Windows and a PATH that has `.` would run a `git` in the current folder.
    name = "git.exe" if os.name == "nt" else "git"
    places = (os.path.join(folder, name) for folder in os.get_exec_path() if os.path.isabs(folder))
    executable = next((path for path in places if os.path.isfile(path) and os.access(path, os.X_OK)), None)
    if executable is None:
        raise UsageError("comparing with a revision requires git, which is not on the PATH")
    return executable


def _stdout_or_raise(process: subprocess.CompletedProcess[bytes]) -> bytes:
    """Return the standard output of git. If git failed, raise _GitError with the first line of its message."""
    if process.returncode == 0:
        return process.stdout
    lines = process.stderr.decode("utf-8", "replace").strip().split("\n")
    message = lines[0].removeprefix("fatal: ")
    if advice := next((line.strip() for line in lines if "--add safe.directory" in line), None):
        raise _OtherOwnerError(f"git {message}; if you trust its owner, run `{advice}`")
    raise _GitError(message or f"git exited with code {process.returncode}")


def _decode_line(output: bytes) -> str:
    return output.decode("ascii").strip()


def _parse_ls_tree(lines: Iterable[bytes]) -> Iterator[Blob]:
    """Yield a Blob for each line of the output of `git ls-tree`."""
    for line in lines:
        header, tab, path = line.partition(b"\t")
        if tab:
            mode, _, object_id = header.decode("ascii").split(" ")
            yield Blob(os.fsdecode(path), mode, object_id)


def _split_batch_output(batch: bytes, blobs: Iterable[Blob]) -> Iterator[bytes]:
    """Yield the content of each blob from the output of `git cat-file --batch`."""
    # Each blob is a line `ID blob SIZE`, its bytes, and a line break.
    offset = 0
    for blob in blobs:
        end = batch.index(b"\n", offset)
        header = batch[offset:end].decode("ascii", "replace").split(" ")
        if header[1:2] != ["blob"]:
            raise UsageError(f"the git object for {blob.path} is missing; fetch the repository again")
        start = end + 1
        size = int(header[2])
        yield batch[start : start + size]
        offset = start + size + 1
