"""The objects of a build, and how a patch or a replacement selects among them."""

from __future__ import annotations

import re
from collections.abc import Iterable
from functools import lru_cache

from archlint.importers.expanders.kustomize.editing import Change, changed
from archlint.production.objects import DEFAULT, texts_of
from archlint.production.parts import Part
from archlint.production.selectors import Requirement
lazy from archlint.importers.expanders.helm.functions import matches

KUSTOMIZATION_NAMES = ("kustomization.yaml", "kustomization.yml", "Kustomization")
_REQUIREMENT = re.compile(r"(!?)\s?([\w./-]+)\s?(?:(==?|!=)\s?([^,\s]*)|(in|notin)\s?\(([^()]*)\))?")
_OPERATORS = {"=": "In", "==": "In", "in": "In", "!=": "NotIn", "notin": "NotIn"}
_STEP = re.compile(r"(?:\\/|[^/])+")
_MAX_STEPS = 30
CLUSTER_WIDE = frozenset(
    {
        "CustomResourceDefinition", "APIService", "ClusterRole", "ClusterRoleBinding", "StorageClass",
        "PersistentVolume", "PriorityClass", "IngressClass", "RuntimeClass", "CSIDriver",
        "MutatingWebhookConfiguration", "ValidatingWebhookConfiguration",
    }
)  # fmt: skip


class Resource:
    """One Kubernetes object of a build.

    `names` are its namespace and name, and all that it had before: patches may use any of them. `first` is the object
    as its file has it. With `is_aside` it belongs to another environment: patches still find it, but it isn't read.
    With `is_hook` it is a chart's temporary hook, which a deploy applies but which is no part of the running system.
    """

    __slots__ = ("first", "group", "is_aside", "is_hook", "kind", "name", "names", "namespace", "part", "version")

    def __init__(self, part: Part, before: Resource | None = None) -> None:
        """Wrap an object. `before` is its previous version, whose history of (namespace, name) pairs it extends."""
        former_names = before.names if before else ()
        self.part = part
        self.first: Resource = before.first if before else self
        self.is_aside: bool = before is not None and before.is_aside
        self.is_hook: bool = before is not None and before.is_hook
        self.kind = part["kind"].text() or ""
        self.group, _, self.version = (part["apiVersion"].text() or "").rpartition("/")
        self.name = part["metadata"]["name"].text() or ""
        self.namespace = part["metadata"]["namespace"].text() or ""
        current = self.namespace or DEFAULT, self.name
        self.names: tuple[tuple[str, str], ...] = former_names if current in former_names else (*former_names, current)

    def with_part(self, part: Part) -> Resource:
        """Return this object with new content. It remembers its earlier names."""
        return self if part is self.part else Resource(part, self)

    @property
    def is_built_in(self) -> bool:
        """Return whether Kustomize knows the fields of this kind. It does not know those of the Gateway API."""
        return "." not in self.group or (self.group.endswith(".k8s.io") and not self.group.startswith("gateway."))

    def can_refer_by_name(self, other: Resource) -> bool:
        """Return whether the two objects are in the same namespace, or one of them is cluster-wide."""
        is_cluster_wide = any(
            resource.kind in CLUSTER_WIDE or resource.kind == "Namespace" for resource in (self, other)
        )
        return is_cluster_wide or (self.namespace or DEFAULT) == (other.namespace or DEFAULT)

    def changed_at(self, fields: Iterable[Part], change: Change) -> Resource:
        """Return the object with `change` applied at the path of each field spec that matches its kind.

        A path leads through all items of a list.
        """
        part = self.part
        for field in fields:
            if all(field[key].text() in (None, getattr(self, key)) for key in ("kind", "group", "version")):
                steps = [step.replace("\\/", "/") for step in _STEP.findall(field["path"].text() or "")]
                if steps:
                    part = _changed_in_all(part, steps, change, create=bool(field["create"].flag()))
        return self.with_part(part)

    def was_named(self, name: str | None) -> bool:
        """Return whether the object has this name now or had it before."""
        return any(known_name == name for _, known_name in self.names)

    def is_target(self, target: Part) -> bool:
        """Return whether the `target` of a patch, or the `select` of a replacement, selects this object.

        The object's original kind and its earlier names and namespaces match too.
        """
        if not all(matches_pattern(target[key].text(), getattr(self, key)) for key in ("group", "version")):
            return False
        if not any(matches_pattern(target["kind"].text(), version.kind) for version in (self, self.first)):
            return False
        name = target["name"].text()
        namespace = target["namespace"].text()
        if not any(matches_pattern(name, known_name) for _, known_name in self.names):
            return False
        if not any(matches_pattern(namespace, known_namespace) for known_namespace, _ in self.names):
            return False
        for selector_key, metadata_key in (("labelSelector", "labels"), ("annotationSelector", "annotations")):
            for requirement in _parse_selector(target[selector_key].text() or ""):
                if not requirement.holds(texts_of(self.part["metadata"][metadata_key])):
                    return False
        return True


def _changed_in_all(part: Part, steps: list[str], change: Change, *, create: bool) -> Part:
    """Return `part` with `change` applied at the path `steps`, in every item of each list on the way."""
    if not steps:
        return change(part)
    if len(steps) > _MAX_STEPS:
        return part
    # A step such as `volumes[]` names a list, which is never created. Entering a list's items uses up no step.
    may_create_step = create and not steps[0].endswith("[]")
    if part.is_list:
        step = "*"
        rest = steps
    else:
        step = steps[0].removesuffix("[]")
        rest = steps[1:]
    return changed(
        part, [step], lambda child: _changed_in_all(child, rest, change, create=create), create=may_create_step
    )


def named_like(part: Part, resources: list[Resource]) -> Resource | None:
    """Return the object that has or had the kind and name of a patch or generated object, or None."""
    wanted = Resource(part)
    candidates = [
        other for other in resources if wanted.kind in (other.kind, other.first.kind) and other.was_named(wanted.name)
    ]
    same_group = [candidate for candidate in candidates if candidate.group == wanted.group]
    candidates = same_group or candidates
    namespace_and_name = wanted.names[0]
    for candidate in candidates:
        if namespace_and_name in candidate.names:
            return candidate
    # Without an exact match, a missing namespace on either side matches any.
    for candidate in candidates:
        if not wanted.namespace or not candidate.namespace:
            return candidate
    return None


def matches_pattern(pattern: str | None, text: str) -> bool:
    """Return whether a text fully matches a Kustomize regular expression. None matches everything."""
    if pattern is None or pattern == text:
        return True
    # The only special character here is `.`, which needs no regex engine.
    if is_plain(pattern):
        return len(pattern) == len(text) and all(
            sign in (".", character) for sign, character in zip(pattern, text, strict=True)
        )
    return pattern == ".*" or _matches_go_regex(pattern, text)


@lru_cache(maxsize=10_000)
def _matches_go_regex(pattern: str, text: str) -> bool:
    """Return whether a text fully matches a regular expression in Go's syntax."""
    # The engine of the templates has Go's syntax, and no pattern makes it run forever.
    return matches(f"^(?:{pattern})$", text)


def is_plain(pattern: str | None) -> bool:
    """Return whether a pattern has only letters, digits, `_`, `.` and `-`."""
    return pattern is not None and re.fullmatch(r"[\w.-]+", pattern) is not None


def _parse_selector(selector: str) -> list[Requirement]:
    """Return the requirements of a label selector such as `app=web,tier in (a,b)`."""
    requirements = []
    for negated, key, sign, value, word, values in _REQUIREMENT.findall(" ".join(selector.split())):
        operator = _OPERATORS.get(sign or word) or ("DoesNotExist" if negated else "Exists")
        requirements.append(Requirement(key, operator, frozenset(map(str.strip, (value or values).split(",")))))
    return requirements
