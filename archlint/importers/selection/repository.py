"""A searched folder as expanders and importers see it: they report what they find, and the rules decide."""

from __future__ import annotations

import posixpath
from collections.abc import Callable, Iterable, Sequence
from typing import TypeVar

from archlint.engine.sources.discovery import Source, is_discovered
from archlint.engine.sources.gitignore import Rules
from archlint.engine.texts import is_live
from archlint.importers.selection.candidates import NO_EVIDENCE, C, Candidates, Evidence
from archlint.importers.selection.environments import read_path
from archlint.importers.selection.evidence import Candidate
from archlint.importers.selection.files import EncryptedError, Files, NoTextError
from archlint.importers.selection.layout import Layout
from archlint.importers.selection.record import Entry, Inventory, Role
from archlint.importers.selection.rules import BY_NAME, CONFIGURED, RULES, UNNAMED, USED, WANTED, Rule
from archlint.production.model import Production
from archlint.production.parts import Origin, SourceFile
from archlint.records import replace

K = TypeVar("K", bound=Candidate)


class Repository(Layout):
    def __init__(
        self, folder: str, opened: Files, inventory: Inventory, exclude: Sequence[Rules] = (), *, chooses: bool = True
    ) -> None:
        super().__init__(folder, opened, inventory, exclude, chooses=chooses)
        self.notes: dict[tuple[str, Origin | None], None] = {}
        self.components: list[str] = []
        """The files that describe the components of the draft, once that is made."""
        self.production = Production()
        """What expanders know that their objects and resources do not show."""
        self._recorded: dict[Entry, str] = {}
        self._selected: set[str] = set()
        self._used: set[str] = set()
        self._doubted: dict[tuple[str, str], str] = {}
        self._claimed: set[str] = set()
        self._no_text: dict[str, str] = {}
        self.expanded: dict[object, list[SourceFile]] = {}
        """What each expander has given."""
        if inventory.choice.manifest_folder is not None:
            self._leave_to_other_manifests(inventory.choice.manifest_folder)

    def _leave_to_other_manifests(self, own: str) -> None:
        """The search skips their folders. A chart or a module in one is still read for whoever names it."""
        manifests = (path for path in self.files if is_discovered(self.searched(path)))
        folders = {posixpath.dirname(path) for path in manifests if is_live(Source(path, self.content(path)))}
        for folder in sorted(folders - {self.folder}):
            is_around = f"{self._relative(own)}/".startswith(f"{folder}/")
            if not is_around and self.sets_aside(folder, "folder", "other-manifest"):
                self.files = tuple(path for path in self.files if not path.startswith(f"{folder}/"))

    def expand(self, expander: Callable[[Repository], Iterable[SourceFile]]) -> list[SourceFile]:
        """Each expander runs once, whoever asks first."""
        if expander not in self.expanded:
            self.expanded[expander] = list(expander(self))
        return self.expanded[expander]

    def open(self, path: str) -> SourceFile:
        try:
            return super().open(path)
        except (EncryptedError, NoTextError) as error:
            if isinstance(error, EncryptedError):
                self.encrypted(path)
            self._no_text[path] = str(error)
            raise

    def claim(self, paths: Iterable[str]) -> None:
        """These files are part of something that is expanded or set aside; no importer reads them as they are."""
        self._claimed.update(paths)

    def is_claimed(self, path: str) -> bool:
        return path in self._claimed

    def deploys(self, path: str, form: str, role: Role = "deploys") -> None:
        """Record a file or a folder that was read as a part of the system."""
        self._record(path, Entry(self.shown(path), role, form))

    def unread(
        self,
        path: str,
        form: str,
        reason: str,
        advice: str = "",
        *,
        is_refused: bool = False,
        subject: str = "",
        is_other_version: bool = False,
    ) -> None:
        """Record what deploys and was not read. `form` is a noun in the singular; `reason` quotes no value."""
        if fault := self._no_text.get(path):
            reason, is_refused = fault, False  # a pipeline may decrypt it
        entry = Entry(
            self.shown(path), "unread", form, reason=reason, advice=advice, is_refused=is_refused, subject=subject
        )
        self._record(path, replace(entry, is_other_version=is_other_version))

    def encrypted(self, path: str) -> None:
        self._record(path, Entry(self.shown(path), "encrypted", rule="encrypted"))

    def note(self, message: str, origin: Origin | None = None) -> None:
        self.notes[message, origin] = None

    def select(
        self, paths: Iterable[str], form: str, evidence: Evidence = NO_EVIDENCE, *, are_read: bool = True
    ) -> list[str]:
        """Of files or folders that each deploy on their own, those that no rule sets aside. The rest is recorded.

        Only what is read shows an environment: `are_read` is False where the caller goes on to choose among them.
        """
        among = Candidates(self, (path for path in paths if not self.sets_aside(path, form)), evidence)
        self._sift(among, lambda path: Candidate(path, form), are_read=are_read)
        self._selected.update(among.left)
        return among.left

    def keep(self, candidates: Iterable[K]) -> list[K]:
        """The same for what a reader reports with more than its path. All are of one type."""
        among = Candidates(self, (own for own in candidates if not self.sets_aside(own.path, own.form)))
        self._sift(among, lambda candidate: candidate)
        return among.left

    def allows(self, path: str) -> bool:
        """Whether the configuration lets a path be read that something includes."""
        return not self.sets_aside(path, "")

    def _sift(self, among: Candidates[C], place_of: Callable[[C], Candidate], *, are_read: bool = True) -> None:
        for rule in RULES if self.chooses else ():
            if among.left and rule.kind != "doubt" and (finds := rule.finds.get(type(among.left[0]))):
                for candidate, detail in list(finds(among)):
                    place = place_of(candidate)
                    if self.sets_aside(place.path, place.form, rule.name, detail=detail):
                        among.set_aside[candidate] = rule.name
                among.left = [candidate for candidate in among.left if candidate not in among.set_aside]
        taken = (among.environments[own] for own in among.left if are_read and own in among.environments)
        self.inventory.taken.update(dict.fromkeys(taken))

    def sets_aside(self, path: str, form: str, *rules: str, detail: str = "") -> bool:
        """Whether a path is left out, given the `rules` that its reader saw to hold. If so, that is recorded."""
        if (statement := self.statement(path)) is not None and statement.role != "deploys":
            label = read_path(statement.place).label if statement.role == "other-environment" else None
            self.inventory.passed_over.update({label.name: None} if label else {})
            self._record(path, Entry(self.shown(path), statement.role, form, rule=CONFIGURED))
            return True
        holding = [BY_NAME[name] for name in rules if self.counts(name, path)]
        if not holding:
            return False
        rule = min(holding, key=RULES.index)
        environment, subject = (detail, "") if rule.role == "other-environment" else ("", detail)
        if environment:
            self.inventory.passed_over[environment] = None
        reason = rule.reason.format(detail)
        self._record(
            path, Entry(self.shown(path), rule.role, form, environment, reason, subject=subject, rule=rule.name)
        )
        return True

    def counts(self, rule: str, path: str) -> bool:
        """Whether the configuration leaves a path to this rule."""
        goes_below = BY_NAME[rule].kind in ("name", "alternative")
        return not (self.is_stated(path) if goes_below else self.lies_in_stated(path))

    def uses(self, paths: Iterable[str]) -> None:
        """Report what something that is read includes or installs."""
        self._used.update(paths)

    def doubt(self, path: str, rule: str, detail: str = "") -> None:
        """Report that a rule of the kind `doubt` holds for a file, or for all in a folder."""
        self._doubted[path, BY_NAME[rule].name] = detail

    def doubt_of(self, path: str) -> tuple[Rule, str] | None:
        """The rule by which production may not get what was read, and its reason."""
        among = Candidates(self, [path], Evidence(components=self.components))
        steps = path.split("/")
        places = ["/".join(steps[:at]) for at in range(len(steps), 0, -1)]
        for rule in (rule for rule in RULES if self.chooses and rule.kind == "doubt" and self.counts(rule.name, path)):
            reported = (self._doubted[place, rule.name] for place in places if (place, rule.name) in self._doubted)
            for detail in (detail for _, detail in rule.finds[str](among)) if rule.finds else reported:
                return rule, rule.reason.format(detail)
        return None

    def decided(self) -> dict[Entry, Entry]:
        """Each entry as it was recorded, and as the table decides now that all evidence is there."""
        return {entry: self._decided(entry, path) for entry, path in self._recorded.items()}

    def _decided(self, entry: Entry, path: str) -> Entry:
        if entry.rule:
            is_used = path in self._used and BY_NAME[entry.rule].kind == "name" and entry.role != "generated"
            return Entry(entry.path, "deploys", entry.form, rule=USED) if is_used else entry
        if self.lies_in_stated(path):
            return replace(entry, rule=CONFIGURED)
        if entry.role == "deploys" and (doubt := self.doubt_of(path)):
            return replace(entry, rule=doubt[0].name, reason=doubt[1])
        if path in self._used or path not in self._selected:
            return replace(entry, rule=USED)
        return replace(entry, rule=WANTED if self.is_wanted(path) else UNNAMED)

    def _record(self, path: str, entry: Entry) -> None:
        self._recorded[entry] = path
        self.inventory.add(entry)

    def choose(self, names: Iterable[str], *, or_any: bool = False) -> str | None:
        """Of alternatives, the one for the wanted environment: paths of values files, names of workspaces or stages.

        None if no name is for it. With `or_any`, a name that shows no other environment is taken then.
        """
        names = [
            name for name in names if not (self.statement(name) and self.is_file(name) and self.sets_aside(name, ""))
        ]
        ranked = sorted(names, key=lambda name: (not self.is_stated(name), self.wanted.rank(self.name_of(name))))
        labels = {name: read_path(self.name_of(name)).label for name in ranked}
        fitting = [name for name in ranked if self.is_wanted(name)]
        if or_any:
            fitting += [name for name in ranked if labels[name] is None]
            fitting += [name for name in ranked if (label := labels[name]) and not label.is_certain]
        chosen = next(iter(fitting), None)
        if chosen is not None and labels[chosen] is None and self.wanted.is_named_by(self.name_of(chosen)):
            self.inventory.taken[self.wanted.name] = None
        for name, label in labels.items():
            if name == chosen and label is not None and label.is_usual and not self.is_wanted(name):
                continue  # `dev-portal` was taken for a component
            if label is not None or (or_any and len(labels) > 1 and not self.is_stated(name)):
                recorded = self.inventory.taken if name == chosen else self.inventory.passed_over
                recorded[label.name if label else posixpath.basename(name).partition(".")[0]] = None
        return chosen
