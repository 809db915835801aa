"""Gives expanders and importers a searched folder: they report what they find, and the rules decide."""

from __future__ import annotations

import os
import posixpath
from collections.abc import Callable, Iterable, Iterator, Sequence, Set
from contextlib import contextmanager
from functools import cached_property
from typing import Any, TypeVar

from msgspec.structs import replace

from archlint.files.discovery import Source, is_discovered
from archlint.files.disk_cache import digest
from archlint.files.gitignore import Rules
from archlint.files.keys import exclusion_key
from archlint.files.live_manifests import is_live
from archlint.importers.selection.alternatives import not_chosen
from archlint.importers.selection.candidates import NO_EVIDENCE, Candidates, Evidence
from archlint.importers.selection.environments import read_path
from archlint.importers.selection.evidence import Alternative, AppliedRoot, Candidate, ManifestFolder
from archlint.importers.selection.files import EncryptedError, Files, NoTextError
from archlint.importers.selection.gaps import Gap
from archlint.importers.selection.layout import Layout
from archlint.importers.selection.links import LINK_ADVICE
from archlint.importers.selection.names import environment_folders
from archlint.importers.selection.record import Entry, Inventory, Role
from archlint.importers.selection.rules import BY_NAME, CONFIGURED, RULES, UNNAMED, USED, WANTED, Rule
from archlint.production.model import Production
from archlint.production.parts import Origin, SourceFile

K = TypeVar("K", bound=Candidate)


class Repository(Layout):
    def __init__(
        self, folder: str, opened: Files, inventory: Inventory, exclude: Sequence[Rules] = (), *, chooses: bool = True
    ) -> None:
        super().__init__(folder, opened, inventory, exclude, chooses=chooses)
        self.notes: dict[tuple[str, Origin | None, str], None] = {}
        self.components: list[str] = []
        """The files that describe the components of the draft, once that is made."""
        self.production = Production()
        """What expanders know that their objects and resources do not show."""
        self.applied: list[AppliedRoot] = []
        """The Kubernetes roots that are read."""
        self._path_by_entry: dict[Entry, str] = {}
        self._selected: set[str] = set()
        self._included_paths: set[str] = set()
        self._doubted: dict[tuple[str, str], str] = {}
        self._claimed: set[str] = set()
        self._decoding_errors: dict[str, str] = {}
        self._opens_inputs = False
        self.expanded: dict[Callable[[Repository], Iterable[SourceFile]], list[SourceFile]] = {}
        """What each expander has given."""
        self.rendered_files: Set[str] | None = None
        """In a survey, a release is rendered only if it reads one of these files, or deploys others. None means all."""
        if inventory.choice.manifest_folder is not None:
            self._skip_folders_of_other_manifests(inventory.choice.manifest_folder)

    def _skip_folders_of_other_manifests(self, manifest_folder: str) -> None:
        """Skip the folders of other live manifests in searches. A chart or module there is still read if named."""
        manifests = (path for path in self.named("*archlint.y*ml") if is_discovered(self.searched(path)))
        folders = {posixpath.dirname(path) for path in manifests if is_live(Source(path, self.content(path)))}
        candidates = [
            ManifestFolder(folder, "folder", self._relative(manifest_folder))
            for folder in sorted(folders - {self.folder})
        ]
        skipped = tuple(f"{folder.path}/" for folder in candidates if not self.keeps(folder))
        self._walked = tuple(path for path in self._walked if not path.startswith(skipped))

    @cached_property
    def question(self) -> str:
        """Return a cache key for everything that decides this repository's results, except its files."""
        return digest(
            (os.getcwd(), self.named_as, self.root, self.chooses, self.inventory.choice, exclusion_key(self.exclude))
        )

    @property
    def reports(self) -> tuple[dict[Any, Any] | set[str], ...]:
        """Return all collections in which readers have recorded something, in a fixed order."""
        inventory = self.inventory
        of_repository = (
            self._path_by_entry,
            self._selected,
            self._included_paths,
            self._doubted,
            self._claimed,
            self._decoding_errors,
        )
        of_environments = inventory.taken, inventory.passed_over, inventory.passed_over_paths
        of_files = inventory.entries, inventory.alternatives, inventory.inputs, inventory.unread_inputs
        of_coverage = inventory.unread_parts, inventory.replacing_files, inventory.unread_regions, inventory.inferred
        return *of_repository, self.notes, self.left_out, *of_environments, *of_files, *of_coverage

    def add_reports(self, reports: Iterable[Any]) -> None:
        """Merge the `reports` of another repository for the same folder into this one."""
        for collection, addition in zip(self.reports, reports, strict=True):
            collection.update(addition)

    def expand(self, expander: Callable[[Repository], Iterable[SourceFile]]) -> list[SourceFile]:
        """Return the files that an expander gives. Each expander runs only once."""
        if expander not in self.expanded:
            self.expanded[expander] = list(expander(self))
        return self.expanded[expander]

    def open(self, path: str) -> SourceFile:
        """Open a file, and record it if it is encrypted, is no text, or counts as an input."""
        try:
            file = super().open(path)
        except (EncryptedError, NoTextError) as error:
            if isinstance(error, EncryptedError):
                self.encrypted(path)
            self._decoding_errors[path] = str(error)
            raise
        if self._opens_inputs:
            self.add_inputs([path])
        return file

    @contextmanager
    def opening_inputs(self, are_inputs: bool = True) -> Iterator[None]:
        """Within this context, record each opened file as an input of production. With False, record none."""
        before = self._opens_inputs
        self._opens_inputs = are_inputs
        try:
            yield
        finally:
            self._opens_inputs = before

    def add_inputs(self, paths: Iterable[str]) -> None:
        """Record files as inputs of what is read, so that the gate reports them as compared."""
        for path in paths:
            self.inventory.inputs.add(self.location(path))
            self.inventory.inputs.update(map(self._absolute, self.links.on_the_way(path)))

    def add_inferred(self, paths: Iterable[str]) -> None:
        """Record files that are applied over others because of their names, unless the configuration names them."""
        self.inventory.inferred.update(self.location(path) for path in paths if not self.is_stated(path))

    def claim(self, paths: Iterable[str]) -> None:
        """Mark files as part of something that is expanded or set aside, so that no importer reads them raw."""
        for path in paths:
            self._claimed.add(path)
            is_behind_symlink = self.links.place_of(path) != path
            if is_behind_symlink:  # a search may find it under another path
                self._claimed.add(self._as_searched(path))

    def is_claimed(self, path: str) -> bool:
        return path in self._claimed

    def deploys(self, path: str, form: str, role: Role = "deploys") -> None:
        """Record a file or a folder that was read as a part of the system."""
        self._record(path, Entry(self.shown(path), role, form))
        self.add_inputs([path])

    def skip(self, gap: Gap) -> None:
        """Record a part of production that was not read. The gap's path is one of this repository."""
        path = gap.path
        location = self.location(path)
        if fault := self._decoding_errors.get(path):
            gap = replace(gap, reason=fault, is_rejected=False)  # a pipeline may decrypt it
        if path in self.unfollowed:
            gap = replace(gap, reason=self.unfollowed[path], advice=LINK_ADVICE, is_rejected=False)
            location = self._absolute(path)  # of the link itself
        gap = replace(gap, path=self.shown(path))
        is_listed_in_reports = bool(gap.form)
        if is_listed_in_reports:
            self._path_by_entry[gap.entry] = path
        self.inventory.add_gap(gap, location, self.tree)

    def path_of_entry(self, entry: Entry) -> str | None:
        """Return the repository path of an entry of the inventory, or None if another search has recorded it."""
        return self._path_by_entry.get(entry)

    def encrypted(self, path: str) -> None:
        """Record that a file is encrypted."""
        self._record(path, Entry(self.shown(path), "encrypted", rule="encrypted"))

    def note(self, message: str, origin: Origin | None = None, *, kind: str = "") -> None:
        """Keep a note for the draft, once."""
        self.notes[message, origin, kind] = None

    def select(
        self, paths: Iterable[str], form: str, evidence: Evidence = NO_EVIDENCE, *, are_read: bool = True
    ) -> list[str]:
        """Return those of the files or folders that no rule sets aside, and record the others.

        Each path must deploy on its own. Only what is read shows an environment, so pass `are_read=False` if the caller
        will still choose among them.
        """
        candidates = Candidates(self, (path for path in paths if self.allows(path, form)), evidence)
        if self.chooses:
            for path, entry in self._apply_rules(candidates, lambda path: Candidate(path, form), are_read):
                self.leave_out(path, entry)
        self._selected.update(candidates.left)
        return candidates.left

    def other_environments_among(self, folders: Sequence[str], root: str, form: str) -> set[str]:
        """Return and record those of the folders that `root` applies together which are for another environment.

        The root is evidence that all of them deploy. So a folder is only set aside if its own name is an environment's,
        and another one is named for the wanted environment.
        """
        named = environment_folders(self, folders, root) if self.chooses else []
        if not named:
            return set()
        rules = [rule for rule in RULES if rule.role == "other-environment"]
        verdicts = self._apply_rules(Candidates(self, named), lambda path: Candidate(path, form), rules=rules)
        for path, entry in verdicts:
            self.leave_out(path, entry)
        return {path for path, _ in verdicts}

    def keep(self, candidates: Iterable[K]) -> list[K]:
        """Return the candidates, all of one type, that no rule sets aside, and record the others."""
        pool = Candidates(self, (record for record in candidates if self.allows(record.path, record.form)))
        for candidate, entry in self._apply_rules(pool, lambda record: record):
            self.leave_out(candidate.path, entry)
        return pool.left

    def keeps(self, candidate: Candidate) -> bool:
        """Return whether no rule sets a candidate aside. If one does, record that."""
        return bool(self.keep([candidate]))

    def rejected_among(self, candidates: Iterable[K]) -> dict[K, Entry]:
        """Return the candidates that a rule sets aside, with their verdicts, but do not record them as left out.

        Use it for candidates that are not files, or that production may still use. Doubts are noted, as by `keep`.
        """
        return dict(self._apply_rules(Candidates(self, candidates), lambda record: record))

    def choose(self, names: Iterable[str], *, or_any: bool = False) -> str | None:
        """Return the values file, workspace or stage that is for the wanted environment, or None.

        With `or_any`, fall back to a name that shows no other environment.
        """
        options = self._ranked_alternatives(names, or_any)
        rejected = self.rejected_among(options)
        # List configured files and those of other environments in the inventory. A rejected file of the wanted
        # environment isn't listed, because it may still be read underneath the chosen one.
        for option in options:
            if not self.is_file(option.path):
                continue
            verdict = rejected.get(option)
            shown = self.shown(option.path)
            if verdict is None and self.is_stated(option.path):
                self.inventory.alternatives[Entry(shown, "deploys", rule=CONFIGURED)] = None
            elif verdict and verdict.environment and not self.is_wanted(option.path):
                self.inventory.alternatives[replace(verdict, path=shown)] = None
        chosen = next((option.path for option in options if option not in rejected), None)
        if chosen is not None and self.is_file(chosen):
            self.add_inferred([chosen])
        return chosen

    def likeliest_file(self, paths: Iterable[str]) -> str | None:
        """Choose one of several files with an object of the same name, like `choose`, but record no environments."""
        options = self._ranked_alternatives(paths, is_needed=True)
        rejected = {option for option, _ in not_chosen(Candidates(self, options))}
        return next((option.path for option in options if option not in rejected), None)

    def _ranked_alternatives(self, names: Iterable[str], is_needed: bool) -> list[Alternative]:
        """Return the allowed names as alternatives, the likeliest first."""

        def rank(name: str) -> tuple[object, ...]:
            return (
                not self.is_of_chosen_production(name),
                not self.is_stated(name),
                self.wanted.rank(self.name_of(name)),
            )

        def is_allowed(name: str) -> bool:
            """Return False for a file that `roles` excludes. A stage or workspace name is always allowed."""
            is_file_with_role = self.statement(name) and self.is_file(name)
            return not is_file_with_role or self.allows(name)

        return [Alternative(name, form="", is_needed=is_needed) for name in sorted(filter(is_allowed, names), key=rank)]

    def allows(self, path: str, form: str = "") -> bool:
        """Return whether the configuration lets a path be read. If not, record that."""
        if (statement := self.statement(path)) is None or statement.role == "deploys":
            return True
        label = read_path(statement.place).label if statement.role == "other-environment" else None
        if label:
            self.inventory.passed_over[label.name] = None
        self.leave_out(path, Entry("", statement.role, form, rule=CONFIGURED))
        return False

    def leave_out(self, path: str, verdict: Entry) -> None:
        """Record that a path is set aside, with its verdict."""
        self._record(path, replace(verdict, path=self.shown(path)))

    def _apply_rules[C](
        self,
        candidates: Candidates[C],
        place_of: Callable[[C], Candidate],
        are_read: bool = True,
        rules: Sequence[Rule] = RULES,
    ) -> list[tuple[C, Entry]]:
        """Apply the rules to the candidates, and return those that are set aside, with their verdicts.

        A rule of the kind `doubt` sets nothing aside, and only records its matches. For plain paths (`str`), such rules
        need the finished draft, so `doubt_of` runs them later.
        """
        verdicts: dict[C, Entry] = {}
        candidate_type = type(candidates.left[0]) if candidates.left else object
        for rule in rules:
            if candidate_type not in rule.finds or (candidate_type is str and rule.kind == "doubt"):
                continue
            matches = list(rule.finds[candidate_type](candidates)) if candidates.left else []
            for candidate, detail in matches:
                place = place_of(candidate)
                if rule.kind == "doubt":
                    for path in place.paths:
                        self._doubted[path, rule.name] = detail
                elif self._rule_applies(rule, place.path):
                    verdicts[candidate] = rule.verdict(place.form, detail)
            candidates.left = [remaining for remaining in candidates.left if remaining not in verdicts]
            candidates.set_aside = dict(verdicts)
        if verdicts or candidates.environments:
            self._record_environments(candidates, verdicts, place_of, are_read=are_read)
        return list(verdicts.items())

    def _record_environments[C](
        self, candidates: Candidates[C], rejected: dict[C, Entry], place_of: Callable[[C], Candidate], *, are_read: bool
    ) -> None:
        """Record the environments of rejected candidates as passed over, and those of the rest as taken if read."""
        for candidate, entry in rejected.items():
            if entry.environment:
                self.inventory.passed_over[entry.environment] = None
                self.inventory.passed_over_paths[place_of(candidate).path, entry.environment] = None
        if are_read:
            for candidate in candidates.left:
                if candidate in candidates.environments:
                    self.inventory.taken[candidates.environments[candidate]] = None

    def _rule_applies(self, rule: Rule, path: str) -> bool:
        """Return whether a rule may decide about a path. It may not if the configuration has already decided."""
        # Inside a configured folder, these rules still apply. Only the exact configured path is exempt.
        if rule.kind in ("name", "alternative"):
            return not self.is_stated(path)
        return not self.lies_in_stated(path)

    def uses(self, paths: Iterable[str]) -> None:
        """Record paths that are included or installed by something that is read."""
        self._included_paths.update(paths)
        # A name that only paths of production have is no other environment.
        inventory = self.inventory
        names = {entry.environment for entry, path in self._path_by_entry.items() if path in self._included_paths}
        names -= {name for path, name in inventory.passed_over_paths if path not in self._included_paths}
        for name in names:
            inventory.passed_over.pop(name, None)

    def doubt_of(self, path: str) -> tuple[Rule, str] | None:
        """Return the first rule that doubts whether production deploys a path, with its reason, or None."""
        if not self.chooses:
            return None
        candidates = Candidates(self, [path], Evidence(components=self.components))
        steps = path.split("/")
        path_and_parents = ["/".join(steps[:length]) for length in range(len(steps), 0, -1)]
        for rule in RULES:
            if rule.kind != "doubt" or not self._rule_applies(rule, path):
                continue
            # Rules about paths run now. `_apply_rules` has recorded the matches of all others.
            if str in rule.finds:
                for _, detail in rule.finds[str](candidates):
                    return rule, rule.reason.format(detail)
            else:
                for place in path_and_parents:
                    if (place, rule.name) in self._doubted:
                        return rule, rule.reason.format(self._doubted[place, rule.name])
        return None

    def decided(self) -> dict[Entry, Entry]:
        """Return the final form of each recorded entry, now that all evidence is there."""
        return {entry: self._final_entry(entry, path) for entry, path in self._path_by_entry.items()}

    def _final_entry(self, entry: Entry, path: str) -> Entry:
        """Return an entry with the role and rule that finally apply to its path."""
        if entry.rule:
            # A path that was set aside only for its name still deploys if production includes it.
            is_used = path in self._included_paths and BY_NAME[entry.rule].kind == "name" and entry.role != "generated"
            return Entry(entry.path, "deploys", entry.form, rule=USED) if is_used else entry
        if self.lies_in_stated(path):
            return replace(entry, rule=CONFIGURED)
        if entry.role == "deploys" and (doubt := self.doubt_of(path)):
            rule, reason = doubt
            return replace(entry, rule=rule.name, reason=reason)
        # A path that never went through `select` was reached through another file.
        if path in self._included_paths or path not in self._selected:
            return replace(entry, rule=USED)
        return replace(entry, rule=WANTED if self.is_wanted(path) else UNNAMED)

    def _record(self, path: str, entry: Entry) -> None:
        """Add an entry to the inventory, and remember its path."""
        self._path_by_entry[entry] = path
        self.inventory.add(entry)
