"""Finds the addresses in a root module: of its instances, of `moved` and `removed` blocks, and of unknown parts."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from msgspec.structs import replace

from archlint.importers.expanders.hcl.instances import Instance, ModuleEvaluator, repetition_of
from archlint.importers.expanders.hcl.language.syntax import Block, Expression, Index, Literal, Name
from archlint.importers.expanders.hcl.scope import Scope
from archlint.production.identity import TERRAFORM, Address, Move, Step


def address_of(instance: Instance, root: str) -> Address:
    """Return the Terraform address of an instance in the root module in the folder `root`."""
    return Address(
        TERRAFORM, root, instance.type, instance.copy.label, instance.copy.key, _module_steps(instance.scope)
    )


def _module_steps(scope: ModuleEvaluator) -> tuple[Step, ...]:
    """Return the label and key of each module call from the root module down to this scope."""
    return tuple((copy.label, copy.key) for copy in scope.calls)


def hidden_addresses(scope: Scope, root: str, selected: Collection[Instance]) -> Iterator[Address]:
    """Yield the addresses under which resources may exist that archlint doesn't list.

    These are modules that weren't fully read, blocks with an unknown count, and resources outside `selected`.
    """
    module = Address(TERRAFORM, root, modules=_module_steps(scope))
    # A module without a folder is archlint's stand-in for a registry module, and has only some of its resources.
    if scope.module.folder is None or scope.module.faults or not all(copy.is_certain for copy in scope.calls):
        yield module
        return
    for member in scope.members():
        if isinstance(member, Instance):
            if member.block.type == "resource" and not (member.is_certain and member in selected):
                yield address_of(member, root)
        elif member.child is None:
            yield replace(module, modules=(*module.modules, (member.copy.label, member.copy.key)))
        else:
            yield from hidden_addresses(member.child, root, selected)


def conditional_blocks(scope: Scope, root: str) -> Iterator[Address]:
    """Yield the resource blocks and module calls with `count`, `for_each` or `enabled`, at any depth."""
    module = Address(TERRAFORM, root, modules=_module_steps(scope))
    for block in filter(repetition_of, scope.module.of("resource", labels=2)):
        yield replace(module, type=block.labels[0], name=block.labels[1])
    for block in filter(repetition_of, scope.module.of("module")):
        yield replace(module, modules=(*module.modules, (block.labels[0], None)))
    for member in scope.members():
        if not isinstance(member, Instance) and member.child is not None:
            yield from conditional_blocks(member.child, root)


def moves_in(scope: Scope, root: str) -> Iterator[Move]:
    """Yield the `moved` blocks and non-destroying `removed` blocks of a module and of the modules it calls."""
    module = Address(TERRAFORM, root, modules=_module_steps(scope))
    for body in scope.module.bodies:
        for block in body.blocks:
            if block.type not in ("moved", "removed"):
                continue
            old = _address_in_attribute(block, "from", module)
            new = _address_in_attribute(block, "to", module)
            if old is None:
                continue
            # A move is between two resources or between two modules. A module's address has no type.
            is_move = new is not None and bool(old.type) == bool(new.type)
            if is_move or _forgets_without_destroying(block, scope):
                yield Move(old, new, block.origin or scope.origin)
    for member in scope.members():
        if not isinstance(member, Instance) and member.child is not None:
            yield from moves_in(member.child, root)


def imports_in(scope: Scope, root: str) -> Iterator[Address]:
    """Yield the addresses that a root module's `import` blocks name. A computed key means all instances."""
    for block in (block for body in scope.module.bodies for block in body.blocks if block.type == "import"):
        if address := _address_in_attribute(block, "to", Address(TERRAFORM, root)):
            yield address


def _forgets_without_destroying(block: Block, scope: Scope) -> bool:
    """Return whether this is a `removed` block that sets `destroy` to anything but true."""
    # Without `destroy = false`, OpenTofu forgets the resource, and Terraform destroys it.
    flags = (
        lifecycle.attributes["destroy"] for lifecycle in block.of("lifecycle") if "destroy" in lifecycle.attributes
    )
    return block.type == "removed" and any(scope.once(flag).data is not True for flag in flags)


def _address_in_attribute(block: Block, attribute: str, module: Address) -> Address | None:
    """Return the address, from the root, of the resource or module that a block's attribute names, or None."""
    steps = _reference_steps(block.attributes[attribute].expression) if attribute in block.attributes else []
    # Steps come in pairs: any number of `module.NAME`, then at most one `TYPE.NAME`.
    if not steps or len(steps) % 2:
        return None
    calls = module.modules
    for position in range(0, len(steps), 2):
        kind, _ = steps[position]
        name, key = steps[position + 1]
        if kind != "module":
            is_last_pair = position + 2 == len(steps)
            return Address(TERRAFORM, module.scope, kind, name, key, calls) if is_last_pair else None
        calls = (*calls, (name, key))
    return replace(module, modules=calls)


def _reference_steps(expression: Expression) -> list[Step]:
    """Return the name and key of each step of a reference such as `module.a["x"].b.c`, or an empty list."""
    match expression:
        case Name():
            return [(expression.name, None)]
        case Index(source, Literal(int() | str() as key)) if steps := _reference_steps(source):
            if not expression.in_brackets:  # `.b` is a new step
                return [*steps, (str(key), None)]
            last_name, _ = steps[-1]  # `["x"]` is the key of the step before it
            return [*steps[:-1], (last_name, key)]
        case Index(source, _):  # `each.key` of an `import` block
            return _reference_steps(source)
    return []
