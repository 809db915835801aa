"""Collects the variables of a root module, and the inputs that it gives to modules and resources that are not read."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping

from msgspec.structs import replace

from archlint.importers.expanders.hcl.addresses import address_of
from archlint.importers.expanders.hcl.installed import is_installed
from archlint.importers.expanders.hcl.instances import Body, Instance
from archlint.importers.expanders.hcl.language.values import NULL, Value, as_plain_data
from archlint.importers.expanders.hcl.modules import MODULE_META_ARGUMENTS
from archlint.importers.expanders.hcl.resources import as_part, is_needed
from archlint.importers.expanders.hcl.scope import ModuleCall, Scope
from archlint.importers.expanders.hcl.sources import is_local_source, parts_of_source, possible_sources, words_of_module
from archlint.importers.expanders.hcl.undrafted import is_undrafted
from archlint.importers.selection.names import runs_nothing
from archlint.manifest.text.credentials import names_a_secret
from archlint.production.identity import TERRAFORM, Address
from archlint.production.inputs import LOCAL, Inputs, RootVariables, pin
from archlint.production.parts import UNKNOWN, Origin, Part
lazy from archlint.importers.expanders.hcl.stand_ins import modelled_inputs


def inputs_in(members: Iterable[Instance | ModuleCall], root: str) -> Iterator[Inputs]:
    """Yield the inputs of the modules that are not on the disk, and of the resources that no importer drafts.

    Raises LimitError.
    """
    for member in members:
        if isinstance(member, Instance):
            is_unread = member.block.type == "resource" and is_undrafted(member.type) and not is_needed(member)
            if not is_unread:
                continue
            yield _inputs_without_secrets(address_of(member, root), _argument_values(member.body), member.origin)
        else:
            is_remote = member.child is None or member.child.is_stand_in
            # A call without an origin is inside a remote module, so the user didn't write it.
            if member.block.origin is None or not is_remote:
                continue
            address = Address(TERRAFORM, root, modules=tuple((call.label, call.key) for call in member.calls))
            inputs = _inputs_without_secrets(address, _argument_values(member.body), member.origin)
            yield replace(inputs, modelled=modelled_arguments(member))


def pins_in(members: Iterable[Instance | ModuleCall], root: str) -> Iterator[Inputs]:
    """Yield the source of each module call that the user wrote."""
    for call in members:
        if isinstance(call, ModuleCall) and call.block.origin:
            owner = root, "module", ".".join(copy.label for copy in call.calls)
            folder = call.child.module.folder if call.child else None
            yield from pins_of(owner, call.origin, call.source, folder, call.body.get("version"))


def pins_of(
    owner: tuple[str, str, str], origin: Origin, source: Value, folder: str | None, version: Value = NULL
) -> Iterator[Inputs]:
    """Yield a pin for each text that a module's source may have. `folder` is the one that was read for it."""
    if folder is None and runs_nothing(words_of_module(source)):
        return
    is_read = is_installed(folder or "")
    for text in possible_sources(source):
        if is_local_source(text):
            yield pin(owner, origin, LOCAL, "", folder or text)
            continue
        package, subfolder, ref = parts_of_source(text)
        # Another folder of this repository is compared, but one of a remote package isn't.
        url = package if folder is not None or not subfolder else f"{package}//{subfolder}"
        yield pin(owner, origin, url, ref or str(as_plain_data(version) or ""), folder or url, is_read=is_read)


def modelled_arguments(call: ModuleCall) -> tuple[str, ...]:
    """Return the arguments of a call that the stand-in of a well-known module reads."""
    if call.is_missing or call.child is None:
        return ()
    return modelled_inputs(call.child.module, call.body.names())


def inputs_of_unit(values: Mapping[str, Value], folder: str, origin: Origin) -> Inputs:
    """Return the inputs of a Terragrunt unit, without those whose names suggest secrets."""
    return _inputs_without_secrets(Address(TERRAFORM, folder), values, origin)


def _argument_values(body: Body) -> dict[str, Value]:
    """Return the values of a block's attributes, without meta-arguments such as `source` and `count`."""
    return {name: body.get(name) for name in body.names() if name not in MODULE_META_ARGUMENTS}


def _inputs_without_secrets(address: Address, values: Mapping[str, Value], origin: Origin) -> Inputs:
    public = {name: value for name, value in values.items() if not names_a_secret(name)}
    return Inputs(address, as_part(Value(public), origin), origin)


def variables_of(root: Scope, folder: str) -> RootVariables:
    """Return the values that a root module is given, and the defaults that it declares. Raises LimitError."""
    given_values = {name: _variable_part(name, value(), root) for name, value in root.inputs.values.items()}
    declared = {}
    for name, block in root.module.variables.items():
        default = block.attributes.get("default")
        declared[name] = _variable_part(name, root.once(default) if default else NULL, root)
    return RootVariables(folder, given_values, declared)


def _variable_part(name: str, value: Value, root: Scope) -> Part:
    """Return a variable's value as a part, which is unknown if the variable is sensitive or named like a secret."""
    part = as_part(value, root.origin)
    block = root.module.variables.get(name)
    is_secret = names_a_secret(name) or (block is not None and "sensitive" in block.attributes)
    return part.with_value(UNKNOWN) if part and is_secret else part
