"""Appends a suffix to every name in a manifest. The language's own types say which texts are names."""

import re

from archlint.manifest.fast_path.compiled import MODELS
from archlint.manifest.field_paths import ELEMENT_NAME
from archlint.manifest.models import SECTIONS
from archlint.manifest.text.short_forms import spelled_out

_NAME = ("text", f"^{ELEMENT_NAME.pattern}$")
_NAMING_LABELS = ("name", "table", "tables", "group", "owner", "domains", "in")
"""The fields that take any text, but hold a name."""
_KEYS_ARE_WORDS = ("domains", "dimensions")
_KEYWORDS = ("none", "requests")


def with_suffix(document, suffix):
    """Return the manifest with the suffix after each name and each reference to one."""
    renamed = {}
    for key, value in spelled_out(document).items():
        section = SECTIONS.get(key)
        if section is not None and section.model in MODELS:
            model = ("model", section.model)
            plans = {"one": model, "named": ("named", _NAME, model), "list": ("list", model)}
            value = _renamed(value, plans[section.shape], key, suffix)
        renamed[key] = value
    return renamed


def _renamed(value, plan, field, suffix):
    match plan, value:
        case ("by kind", arms, _), _:
            if any(arm[0] == "word" and value in arm[1] for _, arm in arms):
                return value
            candidates = (_renamed(value, arm, field, suffix) for _, arm in arms)
            return next((candidate for candidate in candidates if candidate != value), value)
        case ("model", model), dict():
            plans = {key: inner for key, _, inner in MODELS[model][0]}
            return {key: _renamed(item, plans.get(key), key, suffix) for key, item in value.items()}
        case ("list", inner, *_), list():
            return [_renamed(item, inner, field, suffix) for item in value]
        case ("named", _, _), dict() if field == "origins":
            return {_renamed_route(route, suffix): origin for route, origin in value.items()}
        case ("named", keys, inner), dict():
            key_suffix = "" if field in _KEYS_ARE_WORDS else suffix
            return {
                _renamed(key, keys, "", key_suffix): _renamed(item, inner, field, suffix) for key, item in value.items()
            }
        case ("text" | "text or number", pattern), str() if value not in _KEYWORDS:
            if pattern.startswith(f"^{ELEMENT_NAME.pattern}") or field in _NAMING_LABELS:
                return _renamed_reference(value, suffix)
    return value


def _renamed_reference(reference, suffix):
    return "/".join(name + suffix for name in reference.split("/"))


def _renamed_route(route, suffix):
    route = re.sub(r"(?<=\[)[a-z][\w/-]*", lambda name: _renamed_reference(name[0], suffix), route)
    return re.sub(r"\b(topics|operations)\.([\w-]+)", rf'\1["\2{suffix}"]', route)
