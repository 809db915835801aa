"""Reads the provider settings that apply to each resource, inherited ones too: region, project and version."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from archlint.importers.expanders.hcl.instances import Body, Instance
from archlint.importers.expanders.hcl.language.expressions import NO_NAMES
from archlint.importers.expanders.hcl.language.syntax import Block, Expression, Index, Literal, Name, ObjectOf
from archlint.importers.expanders.hcl.scope import Scope

Settings = Mapping[str, str | None]
"""The values of one setting by provider name: `aws`, or `aws.west` with an alias."""
_LOWER_BOUND = re.compile(r"(?:^|,) ?(?:~>|>=?|=)? ?(\d{1,3})")


def min_major_version(scope: Scope, provider: str) -> int:
    """Return the oldest major version of a provider that a module accepts, or 0 if it does not say."""
    settings = (block for body in scope.module.bodies for block in body.of("terraform"))
    for terraform in settings:
        for block in terraform.of("required_providers"):
            required = Body(scope, block, NO_NAMES).get(provider)
            # Either `aws = { version = "~> 5.0" }`, or the legacy `aws = "~> 5.0"`.
            version = required.data.get("version") if isinstance(required.data, dict) else required
            if version is None:
                continue
            if match := _LOWER_BOUND.search(version.text or ""):
                return int(match[1])
    return 0


def provider_setting_by_instance(name: str, scope: Scope, inherited: Settings) -> Iterator[tuple[str, str | None]]:
    """Yield the id of each instance at any depth, with the value of its provider's setting `name`, or None."""
    settings = {**inherited, **dict(_configured_settings(name, scope))}
    for member in scope.members():
        if isinstance(member, Instance):
            provider = member.block.attributes.get("provider")
            yield member.id, settings.get(dotted(provider.expression) if provider else member.type.partition("_")[0])
        elif member.child is not None:
            yield from provider_setting_by_instance(
                name, member.child, {**settings, **_passed_settings(member.block, settings)}
            )


def _configured_settings(name: str, scope: Scope) -> Iterator[tuple[str, str]]:
    """Yield each provider that the module configures, with the value of its setting `name` if that is known."""
    for block in (block for body in scope.module.bodies for block in body.of("provider") if block.labels):
        body = Body(scope, block, NO_NAMES)
        if name in block.attributes and isinstance(setting := body.get(name).data, str):
            alias = f".{body.get('alias').text}" if "alias" in block.attributes else ""
            yield block.labels[0] + alias, setting


def _passed_settings(call: Block, settings: Settings) -> Settings:
    """Return the settings that a module call passes in `providers`, by the names inside the called module."""
    passed = call.attributes["providers"].expression if "providers" in call.attributes else None
    entries = passed.entries if isinstance(passed, ObjectOf) else ()
    return {dotted(inner): settings.get(dotted(outer)) for inner, outer, _ in entries}


def dotted(expression: Expression) -> str:
    """Return a reference as dotted text, such as `aws.west`, or an empty string for another expression."""
    match expression:
        case Name():
            return expression.name
        case Index():
            return f"{dotted(expression.source)}.{dotted(expression.key)}"
        case Literal():
            return str(expression.data)
    return ""
