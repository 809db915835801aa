"""Finds whether a place is in what installs a resource: a call of a module, or a release of a chart.

Such a place has the inputs of the module or the values of the chart, and not the keys of the resource.
"""

from __future__ import annotations

import re
from collections.abc import Iterable

from msgspec.structs import replace

from archlint.production.identity import TERRAFORM, Address
from archlint.production.inputs import Inputs
from archlint.production.parts import Origin
lazy from archlint.importers.expanders.hcl.sources import registry_address

_BLOCK = re.compile(r"^(module|terraform|inputs|resource|variable|locals|data)\b", re.MULTILINE)
_MODULE_SOURCE = re.compile(r'\bsource\s*=\s*"([^"]*)"')
_DOCUMENT_START = re.compile(r"^---", re.MULTILINE)
_RELEASE = re.compile(r"^kind: *(HelmRelease|HelmChart|Application|ApplicationSet)\b", re.MULTILINE)


def module_called_at(origin: Origin) -> str | None:
    """Return the source of the Terraform module in whose call the place is, or None."""
    text = origin.file.text
    blocks = [block for block in _BLOCK.finditer(text) if block.start() <= origin.start]
    enclosing_keyword = blocks[-1][1] if blocks else None
    if enclosing_keyword not in ("module", "terraform"):  # Terragrunt uses a `terraform` block
        return None
    source = _MODULE_SOURCE.search(text, blocks[-1].end())
    return "" if source is None else registry_address(source[1])


def is_in_release(origin: Origin) -> bool:
    """Return whether the place is in an object of Flux, Argo CD or K3s that installs a chart."""
    text = origin.file.text
    bounds = [0, *(start.start() for start in _DOCUMENT_START.finditer(text)), len(text)]
    start = max(bound for bound in bounds if bound <= origin.start)
    end = min((bound for bound in bounds if bound > origin.start), default=len(text))
    return _RELEASE.search(text[start:end]) is not None


def remote_call_of(address: Address, calls: Iterable[Inputs]) -> Inputs | None:
    """Return the inputs of the module that makes this resource and is not on the disk, or None."""
    if address.format != TERRAFORM:
        return None
    call = next((call for call in calls if call.address.holds(address)), None)
    if call is None or len(address.modules) == len(call.address.modules):
        return call
    # The resource is in a nested module that is called for each entry of an input, such as `services`. Use its entry.
    _, instance_key = address.modules[-1]
    entries = (part[str(instance_key)] for part in call.values.values())
    return replace(call, values=next((entry for entry in entries if entry.is_mapping), call.values))
