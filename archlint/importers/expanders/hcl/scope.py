"""One module with its inputs. Variables, locals, resources and outputs are evaluated when they are first needed."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Iterator, Mapping
from functools import cache, partial

from msgspec import Struct

from archlint.importers.expanders.hcl.deployment import Deployment
from archlint.importers.expanders.hcl.disk import absolute
from archlint.importers.expanders.hcl.instances import BlockCopy, Body, Instance, ModuleEvaluator, collection, copies_of
from archlint.importers.expanders.hcl.language.expressions import NO_NAMES
from archlint.importers.expanders.hcl.language.limits import MAX_MODULE_DEPTH, LimitError
from archlint.importers.expanders.hcl.language.syntax import Attribute, Block
from archlint.importers.expanders.hcl.language.types import concealed, converted
from archlint.importers.expanders.hcl.language.values import (
    NOT_KNOWN,
    NULL,
    EvaluationError,
    Namespace,
    Value,
    from_plain_data,
    text_with_tokens,
    with_tokens_as_text,
)
from archlint.importers.expanders.hcl.modules import MODULE_META_ARGUMENTS, Module, terraform_rejects
from archlint.importers.expanders.hcl.sources import likely_module, our_modules
from archlint.importers.reading.tokens import is_set_by_pipeline
from archlint.importers.selection.environments import names_environment
from archlint.importers.selection.gaps import Gap
from archlint.production.parts import Origin

_NOT_THE_MAIN_RESOURCE = re.compile("security_group|role|iam|kms|log|subnet|secret|policy|password|oidc|zone|parameter")


class ModuleInputs(Struct, frozen=True):
    """The input values of a module. With `is_open` there may be more, so a variable's default is not certain."""

    values: Mapping[str, Callable[[], Value]]
    is_open: bool = False
    sources: tuple[Value, ...] = ()
    """The maps that further inputs may come from."""


class ModuleCall(Struct, frozen=True):
    """One instance of a `module` block. The `child` of one that `is_missing` is a guess from its name, or None."""

    block: Block
    calls: tuple[BlockCopy, ...]
    """From the root module down to this one."""
    origin: Origin
    body: Body
    source: Value
    child: Scope | None
    is_missing: bool
    candidates: tuple[str, ...]
    """The folders of the modules that an unknown `source` may name."""

    @property
    def copy(self) -> BlockCopy:
        """Return the label and key of this call."""
        return self.calls[-1]


class Scope(ModuleEvaluator):
    def __init__(
        self,
        deployment: Deployment,
        module: Module,
        inputs: ModuleInputs,
        origin: Origin,
        calls: tuple[BlockCopy, ...] = (),
    ) -> None:
        super().__init__(deployment, origin, calls)
        self.module = module
        self.locals = module.locals
        self.inputs = inputs
        self.is_stand_in = module.folder is None
        self._variables: dict[str, Value] = {}
        self._values: dict[tuple[str, ...], Value] = {}
        self._instances: dict[tuple[str, ...], list[Instance]] = {}
        self._children: dict[tuple[str, ...], list[ModuleCall]] = {}
        self._namespace = cache(self._new_namespace)
        output_names = [block.labels[0] for block in module.of("output")]
        self.outputs = Value(
            Namespace(self._output, output_names, may_be_null=bool(calls and not calls[-1].is_certain))
        )
        """An object that evaluates the module's outputs on demand."""
        for path, fault in module.faults:
            deployment.repository.skip(
                Gap(path, "Terraform file", fault, is_rejected=terraform_rejects(deployment.repository, path))
            )

    def name(self, name: str) -> Value:
        """Return the value of a top-level name, such as `var`, `local`, `module` or a resource type."""
        return self._namespace(name)

    def _new_namespace(self, name: str) -> Value:
        """Return a new lazy object for a top-level name. A name that is not built in is a resource type."""
        match name:
            case "var":
                return Value(Namespace(self._variable, [*self.module.variables, *self.inputs.values]))
            case "local":
                return Value(Namespace(self._local))
            case "module":
                return Value(Namespace(partial(self._evaluate_block, "module")))
            case "data":
                return Value(Namespace(lambda type: Value(Namespace(partial(self._evaluate_block, "data", type)))))
            case "terraform" | "tofu":
                return Value(Namespace(lambda _: self.deployment.environment.workspace.derived("workspace")))
            case "path":
                module_path = posixpath.relpath(absolute(self.module.folder or ""), absolute(self.folders[0]))
                return from_plain_data({"module": module_path, "root": ".", "cwd": absolute(self.folders[0])})
            case "ephemeral" | "self":
                return NOT_KNOWN
        return Value(Namespace(partial(self._evaluate_block, "resource", name)))

    def members(self) -> Iterator[Instance | ModuleCall]:
        """Yield the resources, data sources and module calls of this module itself.

        Evaluating a block records its instances or calls, which are then read back.
        """
        for block in self.module.of("resource", "data", labels=2):
            self._evaluate_block(block.type, *block.labels)
            yield from self._instances.get((block.type, *block.labels), ())
        for block in self.module.of("module"):
            self._evaluate_block(block.type, *block.labels)
            yield from self._children.get((block.type, *block.labels), ())

    def instances(self) -> Iterator[Instance]:
        """Yield the resources and data sources of this module and of the modules that it calls."""
        for member in self.members():
            if isinstance(member, Instance):
                yield member
            elif member.child is not None:
                yield from member.child.instances()

    def _local(self, name: str) -> Value:
        """Return the value of a local, or an unknown value if it is not declared."""
        return self.once(self.module.locals[name]) if name in self.module.locals else NOT_KNOWN

    def _output(self, name: str) -> Value:
        """Return the value of an output. Raises EvaluationError if a module on the disk does not declare it."""
        block = self.module.blocks.get(("output", name))
        if block is not None and "value" in block.attributes:
            return self._unless_sensitive(block, self.once(block.attributes["value"]))
        if self.module.folder is not None:
            raise EvaluationError
        # An output that a stand-in module doesn't list is taken to be a name or address of its first resource.
        main = None if _NOT_THE_MAIN_RESOURCE.search(name) else next(self.instances(), None)
        return NOT_KNOWN if main is None else main.computed("endpoint")

    def _variable(self, name: str) -> Value:
        """Return the cached value of a variable, converted to its type. It is unknown if it is sensitive."""
        if name not in self._variables:
            self._variables[name] = NOT_KNOWN  # ends the recursion if it refers to itself
            block = self.module.variables.get(name, Block())
            value = self._input_or_default(name, block)
            is_root_module = not self.calls
            if is_root_module:
                value = self._resolve_token(name, value)
            if "type" in block.attributes:
                value = self._converted(block.attributes["type"], value)
            self._variables[name] = self._unless_sensitive(block, value)
        return self._variables[name]

    def _resolve_token(self, name: str, value: Value) -> Value:
        """Return a root variable's value. A pipeline token is unknown, unless the variable selects the environment.

        A token is a placeholder such as `__env__` that a pipeline replaces before Terraform runs.
        """
        text = with_tokens_as_text(value).text
        if text is None or not is_set_by_pipeline(text):
            return value
        return self.deployment.environment.name if names_environment(name) else text_with_tokens(text).at(value.origin)

    def _unless_sensitive(self, block: Block, value: Value) -> Value:
        """Return the value, or an unknown value if its block is marked `sensitive`."""
        flag = block.attributes.get("sensitive")
        return value if flag is None or self.once(flag).data is False else concealed(value)

    def _input_or_default(self, name: str, block: Block) -> Value:
        """Return a variable's value before conversion: its input, else the environment's name or its default."""
        default = block.attributes.get("default")
        if name in self.inputs.values:
            value = self.inputs.values[name]()
            rejects_null = "nullable" in block.attributes and self.once(block.attributes["nullable"]).data is False
            return self.once(default) if value.data is None and rejects_null and default else value

        is_root_module = not self.calls and not self.is_stand_in
        selects_environment = is_root_module and names_environment(name)
        if default is None and selects_environment:
            return self.deployment.environment.name.derived("var", key=Value(name))
        if self.inputs.is_open:  # unread inputs may set it
            return self._unknown_input(name, default).at(block.origin)
        if default is None:
            # A stand-in module may use a variable without declaring it. If the caller omits it, it is null.
            is_declared = bool(block.labels)
            if self.is_stand_in and not is_declared:
                return NULL
            return self._unknown_input(name, default).at(block.origin)
        if selects_environment:  # a default such as `dev` isn't what production uses
            return self.deployment.environment.instead_of(self.once(default))
        return self.once(default)

    def _unknown_input(self, name: str, default: Attribute | None) -> Value:
        """Return an unknown value for a variable, with its possible inputs and its default as candidates."""
        given = NOT_KNOWN.derived("var", candidates=self.inputs.sources, key=Value(name))
        return given.derived("", candidates=[given, self.once(default)]) if default else given

    def _converted(self, type: Attribute, value: Value) -> Value:
        """Return a value converted to a variable's type, or unchanged if it does not fit."""
        self.budget.spend(value.size // 2)
        try:
            return converted(type.expression, value, lambda default: self.evaluate(default, NO_NAMES))
        except EvaluationError:
            return value

    def _evaluate_block(self, *key: str) -> Value:
        """Return the cached value of a resource, data source or module call, as expressions see it."""
        if key not in self._values:
            self._values[key] = NOT_KNOWN  # ends the recursion if it refers to itself
            block = self.module.blocks.get(key)
            try:
                if block is not None:
                    self._values[key] = self._instantiate(key, block)
            except LimitError as error:
                self.budget.exceeded[str(error)] = None
        return self._values[key]

    def _instantiate(self, key: tuple[str, ...], block: Block) -> Value:
        """Create and record the instances of a block, and return them as expressions see them."""
        copies = copies_of(block, self)
        if block.type == "module":
            return collection(block, copies, [self._call_module(key, block, copy) for copy in copies])
        self._instances[key] = [Instance(self, block, copy) for copy in copies]
        return collection(block, copies, [instance.value for instance in self._instances[key]])

    def _call_module(self, key: tuple[str, ...], block: Block, copy: BlockCopy) -> Value:
        """Record one call of a module, and return its outputs, or an unknown value if the module is not found."""
        if len(self.calls) >= MAX_MODULE_DEPTH:
            raise LimitError(f"modules are nested more than {MAX_MODULE_DEPTH} levels deep")
        source = self.once(block.attributes["source"]) if "source" in block.attributes else NOT_KNOWN
        origin = block.origin or self.origin

        candidates = self.deployment.sources.candidates(self.module.folder, block, source)
        read_module = None if candidates else self._find_module(block, copy, source, origin)
        body = Body(self, block, copy.names)
        child = None
        # If the module isn't available, guess what it deploys from its name.
        if (module := read_module or (None if candidates else likely_module(source))) is not None:
            inputs = {name: partial(body.get, name) for name in body.names() if name not in MODULE_META_ARGUMENTS}
            child = Scope(self.deployment, module, ModuleInputs(inputs, body.is_open), origin, (*self.calls, copy))
            child.call_origins = tuple(dict.fromkeys((*self.call_origins, origin)))
            child.is_guess = self.is_guess or read_module is None
        call = ModuleCall(block, (*self.calls, copy), origin, body, source, child, read_module is None, candidates)
        self._children.setdefault(key, []).append(call)
        return NOT_KNOWN.derived("module", Value(copy.label)) if child is None else child.outputs

    def _find_module(self, block: Block, copy: BlockCopy, source: Value, origin: Origin) -> Module | None:
        """Return a called module: as `terraform init` installed it, from the repository, or a built-in stand-in."""
        # A stand-in module has no folder, and only calls other stand-ins.
        if self.module.folder is None:
            stand_ins = our_modules("known") | our_modules("likely")
            return stand_ins.get(source.text or "")
        sources = self.deployment.sources
        call_labels = [step.label for step in (*self.calls, copy)]
        version = self.once(block.attributes["version"]) if "version" in block.attributes else NULL
        root_folder = self.folders[-1]
        installed = sources.installed(root_folder, call_labels, source, version, self.repository.path_of(origin.file))
        return installed or sources.module(self.module.folder, source)
