"""Finds all problems of an invalid manifest in one run, each with the line that corrects it.

This imports the models; `validation` comes here only with a manifest that is not valid.
"""

from __future__ import annotations

from msgspec import Struct
from msgspec.structs import replace

from archlint.manifest.corrections.corrector import Corrector
from archlint.manifest.corrections.lines import with_fix_of_split, with_fixes
from archlint.manifest.corrections.slots import MANIFEST
from archlint.manifest.corrections.tree import CorrectedTree
from archlint.manifest.manifest import reads_files
from archlint.manifest.names import meant_topic, only_topic
from archlint.manifest.text.problems import Correction, Path, Problem
from archlint.manifest.text.reader import Document


class Diagnosis(Struct, frozen=True):
    """The problems in the order of the text, and the manifest as it would be without them.

    `is_complete` is false where there were too many to correct.
    """

    problems: list[Problem]
    tree: CorrectedTree
    is_complete: bool


def diagnose(document: Document) -> Diagnosis:
    """Return all problems of an invalid manifest with their fixes, and the corrected tree."""
    corrector = Corrector(document)
    corrector.correct()
    tree = corrector.tree
    split_targets = [target for split in corrector.splits for target in split.targets]
    _prefix_topics_with_broker(tree, [*(move.target for move in corrector.moves), *split_targets])
    _add_empty_items(tree)
    fixed = [*with_fixes(corrector.moves, tree), *(with_fix_of_split(split, tree) for split in corrector.splits)]
    corrector.drop_second_targets()
    problems = [_warn_of_emptied_mapping(problem, tree) for problem in (*corrector.problems, *fixed)]
    problems.sort(key=lambda problem: document.spans.place_of(problem.path, problem.on))
    return Diagnosis(problems, tree, not corrector.is_at_suggestion_limit)


def with_fix_of_null(problem: Problem, tree: CorrectedTree) -> Problem:
    """Return the problem for a key without a value, with a hint on what to write if there is one."""
    key = problem.path[-1]
    slot = MANIFEST.below(tree.meant_path(problem.path))
    if slot is None or isinstance(key, int):
        return replace(problem, hint="Remove it.")
    if slot.is_item and slot.accepts({}):
        correction = Correction(problem.path, "entry", f"{key}: {{}}")
        return replace(problem, hint=f"Write `{correction.text}`.", correction=correction)
    if "none" in slot.choices:
        return replace(problem, hint=f"Write `{key}: none` if there is none, or remove the key if you don't know.")
    return problem


def _add_empty_items(tree: CorrectedTree) -> None:
    """Add each component or topic that has a name but no value, so that references to it resolve."""
    for null in tree.document.nulls:
        path = tree.meant_path(null)
        slot = MANIFEST.below(path)
        if slot and slot.is_item and slot.accepts({}) and isinstance(tree.at(path[:-1]), dict):
            tree.put(path, {})


def _warn_of_emptied_mapping(problem: Problem, tree: CorrectedTree) -> Problem:
    """Return the problem with a longer hint if its Fix could leave a key without a value."""
    holder = problem.path[:-1]
    meant = tree.meant_path(holder)
    correction = problem.correction
    removes_holder = correction is not None and holder in (correction.path, *correction.removed)
    if not holder or removes_holder or not problem.advises_removal:
        return problem
    is_list_item = isinstance(meant[-1], int)
    if is_list_item or tree.at(meant) != {}:
        return problem
    return replace(problem, hint=f"{problem.hint} If no fields remain, write `{meant[-1]}: {{}}`.")


def _prefix_topics_with_broker(tree: CorrectedTree, targets: list[Path]) -> None:
    """Write each topic in a suggested line as `broker/topic`."""
    brokers = {name: list(broker.get("topics", ())) for name, broker in tree.data.get("brokers", {}).items()}
    if not brokers:
        return
    for target in dict.fromkeys(targets):
        for path, name in _topics_below(tree, target):
            # Prefer the broker that the reference is declared in, or else the one that its consumer reads from.
            consumed_topic = tree.at((*path[:-1], "from"))
            nearest_broker = path[1] if path[0] == "brokers" else str(consumed_topic).partition("/")[0]
            # An example value names a made-up broker, so keep only its topic.
            topic = name.rpartition("/")[2] if path in tree.examples else name
            meant = meant_topic(topic, brokers, near=str(nearest_broker))
            tree.put(path, meant)
            # The files of a live manifest may have more brokers.
            is_unambiguous = not reads_files(tree.data) and meant == only_topic(name, brokers)
            if meant != name and not is_unambiguous:
                tree.doubts.add(path)
            if path[-1] == "dead_letter":  # the user may keep that name, and must then add the topic
                tree.examples.discard(path)


def _topics_below(tree: CorrectedTree, path: Path) -> list[tuple[Path, str]]:
    """Return the references to topics at or below a path."""
    value = tree.at(path)
    if isinstance(value, dict | list):
        steps = value if isinstance(value, dict) else range(len(value))
        return [topic for step in steps for topic in _topics_below(tree, (*path, step))]
    slot = MANIFEST.below(path)
    if slot is None or value == "none":
        return []
    # A short form stands for its main field: `publishes: [a/b]` means `publishes: [{to: a/b}]`.
    field = slot.main_field or slot
    if field.holder is None or not field.is_reference:
        return []
    refers_to_topic = field.kind == "dead_letter" or field.holder.kind in ("publishes", "consumes")
    return [(path, value)] if refers_to_topic else []
