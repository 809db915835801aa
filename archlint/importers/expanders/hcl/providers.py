"""What providers say of each resource, also those that its module was given: region, project and their version."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from archlint.importers.expanders.hcl.instances import Body, Instance
from archlint.importers.expanders.hcl.language.expressions import NO_NAMES
from archlint.importers.expanders.hcl.language.syntax import Block, Expression, Index, Literal, Name, ObjectOf
from archlint.importers.expanders.hcl.scope import Scope

Settings = Mapping[str, str | None]
"""By the name of a provider: `aws`, or `aws.west` with an alias."""
_LEAST = re.compile(r"(?:^|,) ?(?:~>|>=?|=)? ?(\d{1,3})")


def least_major(scope: Scope, provider: str) -> int:
    """The oldest major version that a module accepts; 0 where it does not say."""
    settings = (block for body in scope.module.bodies for block in body.of("terraform"))
    for block in (inner for outer in settings for inner in outer.of("required_providers")):
        required = Body(scope, block, NO_NAMES).get(provider)
        version = required.data.get("version") if isinstance(required.data, dict) else required
        if version is not None and (found := _LEAST.search(version.text or "")):
            return int(found[1])
    return 0


def provided(name: str, scope: Scope, given: Settings) -> Iterator[tuple[str, str | None]]:
    """The id of each instance at any depth, with what its provider has for a setting."""
    settings = {**given, **dict(_configured(name, scope))}
    for member in scope.members():
        if isinstance(member, Instance):
            named = member.block.attributes.get("provider")
            yield member.id, settings.get(dotted(named.expression) if named else member.type.partition("_")[0])
        elif member.child is not None:
            yield from provided(name, member.child, {**settings, **_passed(member.block, settings)})


def _configured(name: str, scope: Scope) -> Iterator[tuple[str, str]]:
    for block in (block for body in scope.module.bodies for block in body.of("provider") if block.labels):
        body = Body(scope, block, NO_NAMES)
        if name in block.attributes and isinstance(setting := body.get(name).data, str):
            alias = f".{body.get('alias').text}" if "alias" in block.attributes else ""
            yield block.labels[0] + alias, setting


def _passed(call: Block, settings: Settings) -> Settings:
    passed = call.attributes["providers"].expression if "providers" in call.attributes else None
    entries = passed.entries if isinstance(passed, ObjectOf) else ()
    return {dotted(inner): settings.get(dotted(outer)) for inner, outer, _ in entries}


def dotted(expression: Expression) -> str:
    match expression:
        case Name():
            return expression.name
        case Index():
            return f"{dotted(expression.source)}.{dotted(expression.key)}"
        case Literal():
            return str(expression.data)
    return ""
