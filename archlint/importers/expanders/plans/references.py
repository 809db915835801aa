"""Resolves the expressions in a plan's configuration to resources, through the variables and outputs of modules."""

from __future__ import annotations

import re
from collections.abc import Iterator

from msgspec import Struct

from archlint.production.parts import Part

MAX_STEPS = 2_000
_INDEX = re.compile(r"\[(?:\"((?>(?:[^\"\\]|\\.)*))\"?|([^\]]*+))\]?")
_RENDERED = ("template_file", "template_cloudinit_config", "cloudinit_config")
"""Data sources that only put texts together."""
_TARGETS = ("origin", "origins", "backends", "target_groups", "integrations", "routes")
_IGNORED = frozenset({"local", "count", "path", "self", "terraform"})


class Reference(Struct, frozen=True):
    """A reference to a resource: its address in the configuration, the instance key, and the attribute."""

    address: str
    key: str | None
    attribute: str


class Configuration:
    """The modules of a plan's configuration, by their path of names."""

    def __init__(self, root: Part) -> None:
        self._modules: dict[tuple[str, ...], Part] = {}
        self.resources: dict[str, Part] = {}
        self._collect((), root, 0)

    def _collect(self, path: tuple[str, ...], module: Part, depth: int) -> None:
        """Record a module and its resources, and those of the modules that it calls."""
        self._modules[path] = module
        for resource in module["resources"].each():
            address = resource["address"].text()
            if address:
                self.resources[_address_in_module(path, address)] = resource
        for name, call in module["module_calls"].items():
            if depth < 30:
                self._collect((*path, name), call["module"], depth + 1)

    def references(self, expression: Part, path: tuple[str, ...]) -> list[Reference]:
        """Return the resources that an expression, or a block of them, in the module at `path` depends on."""
        references: dict[Reference, None] = {}
        seen: set[tuple[tuple[str, ...], str]] = set()
        for text in _narrowest_references(expression):
            references.update(dict.fromkeys(self._resolve(text, path, seen)))
        return [
            reference
            for reference in references
            if reference.attribute or not _is_listed_with_attribute(reference, references)
        ]

    def targets_of(self, path: tuple[str, ...]) -> list[Reference]:
        """Return the resources that a module is given to pass requests to, such as its origins or backends."""
        # Plans leave out the `dynamic` blocks that use these.
        if not path or path not in self._modules:
            return []
        arguments = self._modules[path[:-1]]["module_calls"][path[-1]]["expressions"]
        return [reference for name in _TARGETS for reference in self.references(arguments[name], path[:-1])]

    def _resolve(self, text: str, path: tuple[str, ...], seen: set[tuple[tuple[str, ...], str]]) -> Iterator[Reference]:
        """Yield the resources behind a reference such as `var.x` or `module.a.b`, in the module at `path`."""
        if (path, text) in seen or len(seen) > MAX_STEPS:
            return
        seen.add((path, text))
        words = _INDEX.sub("", text).split(".")
        head = words[0]
        if head in _IGNORED or len(words) < 2:
            return
        if head == "each":
            return
        if head == "var":
            yield from _with_default_key(self._resolve_variable(words, path, seen), _key_after(text, words=2))
            return
        if head == "module":  # `module.NAME.OUTPUT`
            module_path = (*path, words[1])
            module = self._modules.get(module_path)
            if module is not None and len(words) > 2:
                output = module["outputs"][words[2]]
                for inner_text in _narrowest_references(output["expression"]):
                    references = self._resolve(inner_text, module_path, seen)
                    yield from _with_default_key(references, _key_after(text, words=3))
            return

        # `data.TYPE.NAME` or `TYPE.NAME`, followed by an attribute.
        address_length = 3 if head == "data" and len(words) > 2 else 2
        address = _address_in_module(path, ".".join(words[:address_length]))
        is_template = head == "data" and words[1] in _RENDERED
        if is_template and (template := self.resources.get(address)):
            # A template data source only builds a text, so follow the references inside it.
            for inner_text in _narrowest_references(template["expressions"]):
                yield from self._resolve(inner_text, path, seen)
        else:
            attribute = ".".join(words[address_length:])
            yield Reference(address, _key_after(text, address_length), attribute)

    def _resolve_variable(
        self, words: list[str], path: tuple[str, ...], seen: set[tuple[tuple[str, ...], str]]
    ) -> Iterator[Reference]:
        """Yield the resources in the argument that a module's variable is called with."""
        if not path:
            return
        _, variable, *attributes = words  # `var.NAME.ATTRIBUTE`
        module_call = self._modules[path[:-1]]["module_calls"][path[-1]]
        argument = module_call["expressions"][variable]
        texts = _narrowest_references(argument)
        sources = {".".join(_INDEX.sub("", text).split(".")[:2]) for text in texts}
        # An attribute of a value that is built from several sources does not show which source it uses.
        if attributes and len(sources) > 1:
            return
        for text in texts:
            yield from self._resolve(text, path[:-1], seen)


def is_by_instance(expression: Part) -> bool:
    """Return whether an expression differs between the instances of its resource, like `subnet[count.index]`."""
    return any(text.startswith(("count.", "each.")) for text in _reference_texts(expression, 0))


def uses_each_value(expression: Part) -> bool:
    return any(text.startswith("each.value") for text in _reference_texts(expression, 0))


def _narrowest_references(expression: Part) -> list[str]:
    """Return the references of an expression, without those that it also lists with an index."""
    # Terraform lists `aws_subnet.a` with `aws_subnet.a[0]`, though only that one instance is meant.
    texts = list(_reference_texts(expression, 0))
    indexed = {text[: match.start()] for text in texts for match in _INDEX.finditer(text)}
    return [text for text in texts if text not in indexed]


def _key_after(text: str, words: int) -> str | None:
    """Return the key or index in brackets after the first `words` dotted words of a reference, or None."""
    for match in _INDEX.finditer(text):
        path_before = _INDEX.sub("", text[: match.start()])
        if path_before.count(".") == words - 1:
            quoted_key, index = match.groups()
            return quoted_key or index
    return None


def _with_default_key(references: Iterator[Reference], key: str | None) -> Iterator[Reference]:
    """Yield the references, with `key` set on those that name no instance."""
    return (Reference(reference.address, reference.key or key, reference.attribute) for reference in references)


def _is_listed_with_attribute(reference: Reference, references: dict[Reference, None]) -> bool:
    """Return whether the same resource is also referred to with an attribute. Plans list both forms."""
    return any(other.address == reference.address and other.attribute for other in references)


def _address_in_module(path: tuple[str, ...], address: str) -> str:
    return ".".join([*(f"module.{name}" for name in path), address])


def _reference_texts(expression: Part, depth: int) -> Iterator[str]:
    """Yield the references of an expression, and of the expressions in a block, as texts."""
    if depth > 20:
        return
    for part in expression.each():
        yield from _reference_texts(part, depth + 1)
    for key, part in expression.items():
        if key == "references" and part.is_list:
            yield from (text for reference in part.each() if (text := reference.text()))
        elif key != "constant_value":
            yield from _reference_texts(part, depth + 1)
