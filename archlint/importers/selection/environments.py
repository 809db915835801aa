"""Recognises the environment of a path or name, by the words that teams use."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Iterable, Sequence
from functools import cache

from msgspec import Struct
from msgspec.structs import replace

from archlint.common.name_words import words_of_name
from archlint.knowledge.words import word_list, word_set, words_by_kind

PRODUCTION = "production"
_SPELLINGS = words_by_kind("environment")
"""Environments, the nearest to production first, each with its spellings."""
_KINDS = {word: kind for kind, spellings in _SPELLINGS.items() for word in spellings}
_UNAMBIGUOUS_WORDS = word_set("certain environment")
_ALSO_COMPONENTS = word_set("environment or component")
_HOLDERS = word_set("folder of environments")
_SHARED = word_set("shared folder")
_REGION_OR_NUMBER = re.compile(
    rf"\d+|[a-d]|{'|'.join(word_list('place'))}|"
    r"(?:us|eu|uk)?(?:north|south|east|west|central){1,2}(?:us|europe)?\d*|(?:us|eu|ap)[ewnsc]{1,2}\d"
)
_VAGUE_PLACES = word_set("vague place")
_NEUTRAL = word_set("no component")
_STANDBY = word_set("standby")
_OTHER_STAGE_WORDS = word_set("stage")
_AMBIGUOUS_STAGES = _ALSO_COMPONENTS | word_set("no stage")
_VARIABLE_WORDS = word_set("variable of an environment")
_VARIABLE_FILLER_WORDS = word_set("around a variable of an environment")
_INNER_STAGES = word_set("inner stage")
_PRODUCTION_SUFFIXES = word_set("main stage").union(_SPELLINGS[PRODUCTION])
_BEFORE_PRODUCTION = re.compile(r"(?<![a-z])pre[-_](?=prod|prd|live)")
_NEGATED = re.compile(r"(?<![a-z])(?:non|not|except|without|excluding)[-_.]?(?=(?:prod|production|prd|live)(?![a-z]))")
_BRANCH_PHRASES = "|".join(word_list("feature branch")).replace(" ", "[-_]?")
_STACK_WORDS = "|".join(word_list("word for a stack"))
_FEATURE_BRANCH = re.compile(rf"(?:(?<![a-z])|(?=feature))(?:{_BRANCH_PHRASES})(?=(?:[-_.]?(?:{_STACK_WORDS}))*$)")
"""Matches in `apifeaturebranch` and `pr-env-stack`, but not in `feature-branch-manager` or `gdpr-env`."""
_FILE_EXTENSION = re.compile(r"(?:\.(?:ya?ml|json|tfvars|tf|hcl|toml|gotmpl|j2|erb|tpl|tmpl|auto))+$")
_ENVIRONMENT_SUFFIXES = word_list("glued environment")
_CAMEL_CASE_BOUNDARY = re.compile(r"(?<=[a-z0-9])(?=[A-Z])")


@cache
def words_of(name: str) -> tuple[str, ...]:
    """Split a file or folder name into lower-case words, without file endings such as `.yaml`."""
    if "Stack" in name or name.startswith("assembly-") or name.endswith(".template.json"):
        name = _CAMEL_CASE_BOUNDARY.sub("-", name)  # the CDK names its files after classes: `ShopDevStack`
    # Join phrases such as `non-prod` and `pre-prod` into one word, so that they don't count as production.
    stem = _FILE_EXTENSION.sub("", name.lower())
    stem = _FEATURE_BRANCH.sub("-featurebranch-", stem)
    stem = _BEFORE_PRODUCTION.sub("pre", stem)
    stem = _NEGATED.sub("non", stem)
    words = words_of_name(stem, digits="attach")
    return tuple(part for word in words for part in _split_glued_environment(word))


def _split_glued_environment(word: str) -> tuple[str, ...]:
    """Split an environment off the end of a word: `euprod` becomes `eu` and `prod`."""
    ending = next(
        (ending for ending in _ENVIRONMENT_SUFFIXES if word.endswith(ending) and len(word) > len(ending) + 1), None
    )
    return (word,) if ending is None or word in _KINDS else (word.removesuffix(ending), ending)


def kind_of(word: str) -> str | None:
    """Return the environment that a word names, such as `production` for `prod` and `prod2`, or None."""
    return _KINDS.get(word) or _KINDS.get(word.rstrip("0123456789"))


def is_place(word: str) -> bool:
    """Return whether a word is a number, or part of the name of a region or cluster."""
    return _REGION_OR_NUMBER.fullmatch(word) is not None


def is_region(words: Sequence[str]) -> bool:
    """Return whether the words name only a region, such as `us-east-1`. `a`, `2` and `cluster` alone are too vague."""
    clear_words = [word for word in words if len(word) > 1 and not word.isdigit() and word not in _VAGUE_PLACES]
    return bool(clear_words) and all(map(is_place, words))


def is_standby(words: Sequence[str]) -> bool:
    return not _STANDBY.isdisjoint(words)


def stage_in(name: str) -> str | None:
    """Return the stage that a name ends with, such as `dev` for `kafka-dev`, or None. `dev-portal` is a product."""
    words = words_of_name(name, digits="attach", camel_case=False)
    word = words[-1] if words else ""
    is_stage = kind_of(word) not in (None, PRODUCTION) and word not in _AMBIGUOUS_STAGES
    return word if is_stage or word in _OTHER_STAGE_WORDS else None


def stage_of_file(name: str) -> str | None:
    """Return the stage that a file's stem ends with, or None. A final `stage` may mean that of an API gateway."""
    stem = posixpath.splitext(name)[0]
    return None if stem.endswith(word_list("no stage in a file")) else stage_in(stem)


def names_environment(variable: str) -> bool:
    """Return whether a variable or tag selects the environment: `env`, `TF_VAR_stage`, `example.org/env`."""
    words = set(words_of(variable.rpartition("/")[2])) - _VARIABLE_FILLER_WORDS
    return len(words) == 1 and words <= _VARIABLE_WORDS


def stage_beside(name: str, neighbours: Iterable[str]) -> str | None:
    """Return the stage of a name that is a variant of a neighbour, or None.

    It is `dev` for `wiki-dev` next to `wiki`, and `internal` for `game-internal` next to `game-main`.
    """
    words = words_of_name(name, digits="attach", camel_case=False)
    *stem, last = words or [""]
    if not stem:
        return None
    if not stage_in(name) and last not in _INNER_STAGES:
        return None
    production_names = [[*stem, word] for word in _PRODUCTION_SUFFIXES]
    if last not in _INNER_STAGES:  # `game-internal` isn't taken for a stage of a plain `game`
        production_names.append(stem)
    for neighbour in neighbours:
        if words_of_name(neighbour, digits="attach", camel_case=False) in production_names:
            return last
    return None


def spellings_of(kind: str) -> tuple[str, ...]:
    return _SPELLINGS.get(kind, (kind,))


def distance(kind: str) -> int:
    """Return how far an environment is from production, which is 0. An unusual name comes right after it."""
    # Standard environments get even numbers, which leaves 1 free for custom names.
    return list(_SPELLINGS).index(kind) * 2 if kind in _SPELLINGS else 1


def is_for_developers(name: str) -> bool:
    """Return whether an environment is too far from production to say anything about it."""
    return distance(WantedEnvironment(name).kind) >= distance("preview")


class EnvironmentLabel(Struct, frozen=True):
    """The environment of a path. `name` is how the path spells it, with its region or cluster: `prod-eu`."""

    kind: str
    name: str
    is_certain: bool
    """Whether it needs no twin to show that it is an environment."""

    @property
    def is_usual(self) -> bool:
        """Return whether this is a standard environment, not a name of the team's own such as a cluster's."""
        return self.kind in _SPELLINGS


class LabelledPath(Struct, frozen=True):
    """A path split into its environment `label` and the `rest` of its words. Paths with the same rest are twins."""

    label: EnvironmentLabel | None
    rest: tuple[tuple[str, ...], ...]


@cache
def read_path(path: str) -> LabelledPath:
    """Split a path or name into its environment label and its other words.

    For `prod-eu/orders-db`, the label is `prod-eu` and the rest is `(("orders", "db"),)`.
    """
    labels: list[EnvironmentLabel] = []
    rest: list[tuple[str, ...]] = []
    segments = path.split("/")
    for index, segment in enumerate(segments):
        words = words_of(segment)
        is_file = _FILE_EXTENSION.search(segment) is not None
        is_in_environments_folder = bool(index) and not is_file and is_holder(segments[index - 1])
        if (label := _label_of_words(words)) is not None:
            labels.append(replace(label, is_certain=label.is_certain or is_in_environments_folder))
            words = tuple(word for word in words if not kind_of(word) and not _REGION_OR_NUMBER.fullmatch(word))
        elif labels and not is_file and words and all(map(_REGION_OR_NUMBER.fullmatch, words)):
            # A folder named after a region extends the label above it, as in `prod/eu-west-1`.
            last = labels.pop()
            labels.append(EnvironmentLabel(last.kind, f"{last.name}/{segment}", last.is_certain))
            words = ()
        elif is_in_environments_folder and not is_shared(segment):
            # Inside a folder such as `clusters`, any name may be an environment.
            labels.append(EnvironmentLabel(segment.lower(), segment, is_certain=False))
            words = ()
        if words:
            rest.append(words)
    return LabelledPath(_deciding_label(labels), tuple(rest))


def cluster_in(path: str) -> str:
    """Return the cluster or region in a path, such as `eu` for `clusters/eu` and `prod-eu`, or ""."""
    label = read_path(path).label
    return "-".join(word for word in words_of(label.name) if not kind_of(word)) if label else ""


def naming_words(name: str) -> tuple[str, ...]:
    """Return the words of a name that tell environments apart: `prod` and `us` for `values-prod-us.yaml`."""
    return tuple(word for word in words_of(name) if word not in ("values", "terraform", "vars"))


def is_same_production(first: str, second: str) -> bool:
    """Return whether two names are spellings of one environment, such as `prod-eu` and `eu/production`."""
    words = sorted(_KINDS.get(word, word) for word in naming_words(first))
    other_words = sorted(_KINDS.get(word, word) for word in naming_words(second))
    return words == other_words


def production_of(path: str, names: Iterable[str]) -> str | None:
    """Return which of these productions a path is for, or None. `prod-us` wins over `prod`; else the first does."""
    matching = [name for name in names if _names_production(path, name)]
    precise = (
        name for name in matching if not any(set(words_of(name)) < set(words_of(other_name)) for other_name in matching)
    )
    return next(precise, None)


@cache
def _names_production(path: str, name: str) -> bool:
    """Return whether a path is for the production of this name."""
    if any(map(kind_of, words_of(name))):
        label = read_path(path).label
        return WantedEnvironment(name).is_named_by(path) or (label is not None and label.name == name)
    # A team's own name may be any word, such as `main`. So it counts only as a folder or a variable file.
    return name in path.split("/") or posixpath.basename(path).startswith((f"{name}.tfvars", f"{name}.json"))


def is_holder(folder: str) -> bool:
    """Return whether the subfolders of a folder of this name are environments or clusters, whatever their names."""
    return folder.lower() in _HOLDERS


def is_shared(folder: str) -> bool:
    """Return whether a folder's name says that several environments share it."""
    return not _SHARED.isdisjoint(words_of(folder))


def _label_of_words(words: Sequence[str]) -> EnvironmentLabel | None:
    """Return the environment that the words of one path segment name, or None.

    The label is uncertain if the word may be part of a component's name, as in `dev-portal`.
    """
    environment_words = [word for word in words if kind_of(word)]
    if not environment_words:
        return None
    unambiguous = [word for word in environment_words if word.rstrip("0123456789") in _UNAMBIGUOUS_WORDS]
    environment = (unambiguous or environment_words)[-1]
    label_words = [word for word in words if word == environment or _REGION_OR_NUMBER.fullmatch(word)]

    has_no_other_subject = all(word in label_words or word in _NEUTRAL for word in words)
    is_alone = has_no_other_subject and environment not in _ALSO_COMPONENTS
    # The CDK writes names such as `ShopDevStack.template.json`.
    without_stack = [word for word in words if word != "stack"]
    is_cdk_stack = without_stack[-2:] == [environment, "template"] and environment in _ENVIRONMENT_SUFFIXES
    # `qa` only counts as the last word: `shop-qa`, but not `qa-bot`.
    is_unambiguous = environment in _UNAMBIGUOUS_WORDS and (environment != "qa" or environment == words[-1])

    is_certain = is_alone or is_cdk_stack or is_unambiguous
    return EnvironmentLabel(kind_of(environment) or environment, "-".join(label_words), is_certain)


def _deciding_label(labels: Sequence[EnvironmentLabel]) -> EnvironmentLabel | None:
    """Return the label that decides a path's environment: `staging` for `live/staging`.

    Unambiguous labels come first, then those of standard environments, then any. Among equals, the innermost wins.
    """
    certain = [label for label in labels if label.is_certain]
    usual = [label for label in labels if label.is_usual]
    return next(reversed(certain or usual or labels), None)


class WantedEnvironment:
    """The environment to read: production, or the one that the user names."""

    def __init__(self, name: str | None = None, is_stated: Callable[[str], bool] | None = None) -> None:
        """Choose an environment. `is_stated` says whether the configuration assigns a path to it."""
        self._is_configured_path = is_stated or (lambda path: False)
        self.name = name or PRODUCTION
        self._words = words_of(self.name)
        self.kind = next((kind for word in self._words if (kind := kind_of(word))), self.name.lower())
        self._is_named_by_user = name is not None

    @property
    def spellings(self) -> tuple[str, ...]:
        """Return the names that a variable, key or workspace may have for this environment, the likeliest first."""
        return tuple(dict.fromkeys((self.name, *spellings_of(self.kind))))

    def is_named_by(self, path: str) -> bool:
        """Return whether a path contains the exact words of the environment that the user named."""
        words = [word for segment in path.split("/") for word in words_of(segment)]
        size = len(self._words)
        return self._is_named_by_user and any(
            tuple(words[start : start + size]) == self._words for start in range(len(words))
        )

    def matches(self, path: str) -> bool:
        """Return whether a path or name is for this environment."""
        label = read_path(path).label
        if (label is not None and label.kind == self.kind) or self._is_configured_path(path):
            return True
        is_custom_environment = self.kind not in _SPELLINGS
        return is_custom_environment and self.is_named_by(path)

    def rank(self, path: str) -> tuple[bool, bool, bool, bool, int, str]:
        """Return a sort key that puts the likeliest path for this environment first."""
        words = [word for segment in path.split("/") for word in words_of(segment)]
        is_stated = self._is_configured_path(path)
        return not is_stated, not self.matches(path), not self.is_named_by(path), is_standby(words), len(words), path
