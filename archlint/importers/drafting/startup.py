"""Drafts how a container starts and stops, from its image, command and variables, for any source."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import chain, takewhile
from typing import NamedTuple

from archlint.analysis.operations.support import runtime_in, support_of_runtime, withdrawal_of
from archlint.analysis.settings.configuration import size, time
from archlint.importers.drafting.configuration import without_comments
from archlint.importers.drafting.draft import Component, Statement
from archlint.importers.drafting.quantities import duration
from archlint.knowledge.libraries.building import languages
from archlint.knowledge.words import commands_in, word_list, word_set, words_by_kind
from archlint.production.parts import UNKNOWN_TEXT, Origin
from archlint.production.schedulers import is_role_variable, is_scheduler_role, names_a_lock

Text = tuple[str, Origin]

LONGEST_WAIT = 1e9
"""In seconds. A longer time means no limit, and is left out."""
_MAX_LENGTH = 20_000
_TOKEN = re.compile(r"[;&|\n]|[^\s;&|\"']+")
_FALLBACK = re.compile(r"\|\|[^;&\n]*")
_VARIABLE = re.compile(r"\$(?:\w{1,80}|\{\w{1,80}\}|\(\w{1,80}\))")
_SHELLS = word_set("shell")
_BRANCHES = frozenset({"if", "case", "[", "[[", "test"})

_HEAP = re.compile(r"(?:-Xmx|-XX:MaxHeapSize=)(\d{1,12}[kKmMgG]?)")
_HEAP_SHARE = re.compile(r"-XX:MaxRAMPercentage=(\d{1,3})(?:\.\d{1,9})?")
_HEAP_VARIABLES = word_list("variable of the heap")
_OPTIONS = word_list("variable of options")
OVERRIDING_OPTIONS = "_JAVA_OPTIONS"
"""The JVM reads it after its command line."""
_BUILD_TOOLS = word_list("variable of a build tool")
_MEMORY_OPTIONS = word_list("option for memory")
MEMORY_KEYS = ("-Xmx", "MaxRAMPercentage", *_MEMORY_OPTIONS)
_SHUTDOWN_OPTIONS = word_list("option for the shutdown")
_PREPARATIONS = commands_in("preparation to stop")
_SHUTDOWN_VARIABLE = "SPRINGLIFECYCLETIMEOUTPERSHUTDOWNPHASE"

_SCHEDULERS = commands_in("scheduler")
_BEFORE_A_NAME = word_list("option before a name")
_MIGRATIONS = {when: commands_in(f"migration/{when}") for when in words_by_kind("migration")}
_SEARCHES = word_set("command that searches")
_READ_ONLY_MIGRATION_WORDS = word_set("migration that only looks")
_MOVING_TAGS = word_set("moving tag")
_VARIANTS = word_set("variant of an image")


class Command(NamedTuple):
    """One command of a script. Its words have no quotes."""

    words: tuple[str, ...]
    origin: Origin

    def runs(self, names: Iterable[str]) -> bool:
        """Return whether the command has all these words, ignoring the folders of paths."""
        return {word.rpartition("/")[2] for word in self.words}.issuperset(names)

    def option(self, *names: str) -> str | None:
        """Return the last value of `--name=value`, `--name value` or `-n value`, or None."""
        last_value = None
        for word, following in zip(self.words, (*self.words[1:], ""), strict=True):
            name, equals, value = word.partition("=")
            if word.startswith("-") and name.lstrip("-").replace("_", "-") in names:
                last_value = value if equals else following
        return last_value


def fill_sizes(text: str, variables: Mapping[str, str]) -> str:
    """Replace `$NAME`, `${NAME}` and `$(NAME)` where the variable holds a number or a size."""

    def replacement(match: re.Match[str]) -> str:
        value = variables.get(match[0].strip("${}()"), "")
        return value if value[:1].isdecimal() and size(value) is not None else match[0]

    return _VARIABLE.sub(replacement, text)


def commands_of(texts: Iterable[Text]) -> list[Command]:
    """Split a container's arguments into commands, without `echo`. Return none if the script has conditions."""
    scripts = ((without_comments(text[:_MAX_LENGTH]), origin) for text, origin in texts)
    tokens = [(token, origin) for text, origin in scripts for token in _TOKEN.findall(text)]
    if len(tokens) > 1:
        (program, _), (first_argument, _) = tokens[:2]
        if program.rpartition("/")[2] in _SHELLS and first_argument.startswith("-"):
            del tokens[:2]  # a wrapper such as `sh -c`
    groups: list[list[Text]] = [[]]
    for token, origin in tokens:
        if token in ";&|\n":
            groups.append([])
        else:
            groups[-1].append((token, origin))
    commands = [Command(tuple(word for word, _ in group), group[0][1]) for group in groups if group]
    if any(command.words[0] in _BRANCHES for command in commands):
        return []
    return [command for command in commands if command.words[0] != "echo"]


def state_startup(component: Component, arguments: Iterable[Text], variables: Mapping[str, Text]) -> None:
    """Set the memory settings, shutdown time, migrations and scheduler that a container's command shows.

    `variables` are those of this container alone, because a shared file also has the options of other programs.
    """
    texts = {name: text for name, (text, _) in variables.items()}
    commands = commands_of((fill_sizes(text, texts), origin) for text, origin in arguments)
    state_memory(component, commands, variables)
    if component.section != "services":
        return
    _state_shutdown(component, [*commands, *_commands_in_option_variables(variables)], variables)
    state_migrations(component, commands, is_probed=True)
    state_scheduler(component, commands, variables)


def state_scheduler(component: Component, commands: Sequence[Command], variables: Mapping[str, Text]) -> None:
    """Set `singleton` if a container runs a scheduler and names no lock."""
    texts = {name: text for name, (text, _) in variables.items()}
    scheduler = next(_signs_of_scheduler(commands, variables), None)
    if scheduler is not None and not names_a_lock(chain(*(command.words for command in commands), *texts.items())):
        component.state("singleton", True, scheduler.noted("a scheduler without a lock"))


def _signs_of_scheduler(commands: Sequence[Command], variables: Mapping[str, Text]) -> Iterator[Origin]:
    """Yield the place of each command, start script and role that runs a scheduler."""
    yield from (command.origin for command in commands if _runs_scheduler(command))
    # The entry point of an image often picks the program: by its only argument, or by a variable.
    if commands and len(commands[-1].words) <= 2 and is_scheduler_role(commands[-1].words[-1]):
        yield commands[-1].origin
    for name, (text, origin) in variables.items():
        if is_role_variable(name) and is_scheduler_role(text):
            yield origin


def _runs_scheduler(command: Command) -> bool:
    # Skip the values of options: a worker's queue may be called `beat`.
    pairs = zip(("", *command.words), command.words, strict=False)
    without_names = command._replace(words=tuple(word for previous, word in pairs if previous not in _BEFORE_A_NAME))
    return any(map(without_names.runs, _SCHEDULERS))


def _commands_in_option_variables(variables: Mapping[str, Text]) -> list[Command]:
    """Return the contents of variables such as `JAVA_OPTS` as commands, except those of build tools."""
    names = (name for name in variables if name.endswith(_OPTIONS) and not name.startswith(_BUILD_TOOLS))
    return [command for name in names for command in commands_of([variables[name]])]


def state_memory(component: Component, commands: Sequence[Command], variables: Mapping[str, Text]) -> None:
    """Set the heap size and other memory settings from a container's commands and variables.

    The command wins. Among variables the smallest counts, because a script decides which of them applies.
    """
    options = _commands_in_option_variables(variables)
    heaps_in_commands = list(_heap_sizes(_with_jvm_options(command, variables) for command in commands))
    heap = heaps_in_commands[-1] if heaps_in_commands else _smallest_heap_in_variables(options, variables)

    _retract_overridden_memory(component, commands, sets_heap=bool(heaps_in_commands))
    if heap:
        component.entry("settings", "-Xmx", *heap)
    else:
        _state_lowest_heap_percentage(component, [*commands, *options])
    if "GOMEMLIMIT" in variables:
        limit, origin = variables["GOMEMLIMIT"]
        if size(limit):
            component.entry("settings", "GOMEMLIMIT", limit, origin)
    _state_memory_options(component, [*reversed(commands), *options])


def _smallest_heap_in_variables(options: Sequence[Command], variables: Mapping[str, Text]) -> Text | None:
    """Return the smallest heap size among `-Xmx` options and heap variables of over 1 MiB, or None."""
    heaps = list(_heap_sizes(options))
    for name in _HEAP_VARIABLES:
        if name in variables:
            text, origin = variables[name]
            if (size(text) or 0) > 2**20:
                heaps.append((text, origin))
    return min(heaps, key=lambda heap: size(heap[0]) or 0) if heaps else None


def _retract_overridden_memory(component: Component, commands: Sequence[Command], *, sets_heap: bool) -> None:
    """Remove the memory settings that the commands override. They were drafted before the commands were known."""
    for key in MEMORY_KEYS:
        if not component.leaf(f"settings.{key}"):
            continue
        is_heap_setting = key not in _MEMORY_OPTIONS
        is_overridden = sets_heap if is_heap_setting else any(command.option(key) for command in commands)
        if is_overridden:
            component.retract(f"settings.{key}")


def _state_lowest_heap_percentage(component: Component, commands: Sequence[Command]) -> None:
    """Set the lowest `-XX:MaxRAMPercentage` that the commands have, if any."""
    origin_by_percentage: dict[int, Origin] = {}
    for command in commands:
        for word in command.words:
            if match := _HEAP_SHARE.fullmatch(word):
                origin_by_percentage.setdefault(int(match[1]), command.origin)
    if origin_by_percentage:
        lowest = min(origin_by_percentage)
        component.entry("settings", "MaxRAMPercentage", lowest, origin_by_percentage[lowest])


def _state_memory_options(component: Component, commands: Sequence[Command]) -> None:
    """Set each memory option from the first command that has it, if its value is a number of under 15 digits."""
    for key in _MEMORY_OPTIONS:
        for command in commands:
            if value := command.option(key):
                if value.isdecimal() and len(value) < 15:
                    component.entry("settings", key, int(value), command.origin)
                break


def is_jvm_options(path: str) -> bool:
    """Return whether a search server reads JVM options from the file at this path in its container."""
    return path.endswith(".options") and "/jvm.options" in path


def last_heap(options: Iterable[Text]) -> Text | None:
    """Return the heap size that wins among texts of JVM options, which may have comment lines."""
    heaps = [(heap, origin) for text, origin in options for heap in _HEAP.findall(re.sub(r"#.*", "", text))]
    return heaps[-1] if heaps else None


def state_heap_from_files(component: Component, files: Iterable[Text]) -> None:
    """Set the heap size in `jvm.options` files, unless a variable or an argument overrides it."""
    if (heap := last_heap(files)) and component.leaf("settings.-Xmx") is None:
        component.entry("settings", "-Xmx", *heap)


def _with_jvm_options(command: Command, variables: Mapping[str, Text]) -> Command:
    """Return the words of a command before `-jar`, with variables expanded, or `_JAVA_OPTIONS` if that wins."""
    words: list[str] = []
    for word in takewhile(lambda word: word != "-jar", command.words):
        variable = variables.get(word.strip("${}()")) if word.startswith("$") else None
        # The JVM takes the last size, so a hidden option may replace those before it.
        if word == UNKNOWN_TEXT:
            words = []
        elif variable:
            text, _ = variable
            words += text[:_MAX_LENGTH].split()
        else:
            words.append(word)
    overriding = variables.get(OVERRIDING_OPTIONS)
    if overriding and any(map(_HEAP.fullmatch, words)):
        text, origin = overriding
        if _HEAP.search(text) or UNKNOWN_TEXT in text:
            return Command(tuple(text[:_MAX_LENGTH].split()), origin)
    return Command(tuple(words), command.origin)


def _heap_sizes(commands: Iterable[Command]) -> Iterator[Text]:
    """Yield the last `-Xmx` size of each command that has one."""
    for command in commands:
        sizes = [match[1] for word in command.words if (match := _HEAP.fullmatch(word))]
        if sizes:
            yield sizes[-1], command.origin


def _state_shutdown(component: Component, commands: Sequence[Command], variables: Mapping[str, Text]) -> None:
    """Set the graceful shutdown time from the first option or variable that sets it."""
    candidates = []
    for command in commands:
        option_names = ("t", "timeout") if command.runs(["sidekiq"]) else _SHUTDOWN_OPTIONS
        candidates.append((command.option(*option_names), command.origin))
    candidates += [text for name, text in variables.items() if name.replace("_", "").upper() == _SHUTDOWN_VARIABLE]
    for text, origin in candidates:
        if text and 0 < (seconds := time(text) or 0) < LONGEST_WAIT:
            component.state("deploy.shutdown", duration(seconds), origin)
            return


def state_migrations(component: Component, commands: Iterable[Command], *, is_probed: bool = False) -> None:
    """Set the migrations of the first command that runs any. `is_probed`: health checks run meanwhile."""
    for command in commands:
        if migrates(command):
            # The most specific match, which has the most words, decides.
            _, when = max(
                (len(tool), when) for when, tools in _MIGRATIONS.items() for tool in tools if command.runs(tool)
            )
            component.state("deploy.migrations", when, command.origin)
            component.state("deploy.migrates_under_probes", is_probed or None, command.origin)
            return


def migrates(command: Command) -> bool:
    """Return whether a command applies database migrations, rather than only showing them."""
    return any(map(command.runs, chain(*_MIGRATIONS.values()))) and _READ_ONLY_MIGRATION_WORDS.isdisjoint(command.words)


def state_default_grace(component: Component, seconds: int, platform: str) -> None:
    """Set the platform's default drain time, if the component has a shutdown time or stop delay to fit in it.

    Only call this if the source sets no drain time.
    """
    if component.stated("deploy.shutdown") or component.stated("deploy.stop_delay"):
        origin = component.origin.based_on(f"default of {platform}")
        component.state("deploy.drain", duration(seconds), origin, default=True)


def leading_sleep(arguments: Iterable[Text]) -> float:
    """Return the seconds that a hook sleeps before it may tell the program to stop."""
    commands = commands_of((_FALLBACK.sub("", text), origin) for text, origin in arguments)
    sleeps = (command for command in takewhile(_only_prepares_stop, commands) if command.runs(["sleep"]))
    return sum(time(command.words[1]) or 0.0 for command in sleeps if len(command.words) == 2)


def only_waits(arguments: Iterable[Text]) -> bool:
    """Return whether a hook is known to leave the program running."""
    commands = commands_of(arguments)
    return bool(commands) and all(map(_only_prepares_stop, commands))


def _only_prepares_stop(command: Command) -> bool:
    """Return whether a command only prepares for the stop, as `sleep` does, and leaves the program running."""
    return any(map(command.runs, _PREPARATIONS))


def state_probe_depth(probe: Statement, arguments: Iterable[Text]) -> None:
    """Set whether a probe checks dependencies (`deep`) or boots the application (`boots`).

    `arguments` are the probe's path, or the words of its command.
    """
    all_languages = languages().values()
    paths = tuple(path for language in all_languages for path in language.deep_paths)
    for command in commands_of(arguments):
        if any(word.rstrip("/").endswith(paths) for word in command.words):
            probe.state("deep", True, command.origin.based_on("default of its framework"))
        # A search command only mentions the program, without starting it.
        is_run = command.words[0].rpartition("/")[2] not in _SEARCHES
        if is_run and any(command.runs(slow.split()) for language in all_languages for slow in language.slow_commands):
            probe.state("boots", True, command.origin)


def state_withdrawn_image(component: Component, image: str | None, origin: Origin) -> None:
    """Set `settings.image` to a workload's first image that its publisher has withdrawn.

    No check depends on other images, so a draft leaves them out.
    """
    if image and withdrawal_of(image) and not component.stated("settings.image"):
        component.entry("settings", "image", image, origin)


def state_runtime(component: Component, text: str | None, origin: Origin) -> None:
    """Set the runtime that an image, a platform or a buildpack line shows, unless it is already set.

    Only runtimes with a known end of support are recognised, because no check needs the others.
    """
    if text and (runtime := runtime_in(text)) and not component.stated("settings.Runtime"):
        component.entry("settings", "Runtime", runtime, origin)


def state_release(component: Component, language: str, version: str, origin: Origin) -> None:
    """Set the runtime from a language and version, if its end of support is known."""
    runtime = f"{language}@{version}"
    # .NET 2 is the Framework, which Windows supports.
    if support_of_runtime("", runtime) and not runtime.startswith("dotnet@2"):
        component.entry("settings", "Runtime", runtime, origin)


def state_moving_tag(component: Component, image: str | None, origin: Origin, *, pulls: bool = False) -> None:
    """Set the image's tag if it can move to another version, as `latest` does.

    `pulls`: each start pulls the image; otherwise only a new host does. A service without a tag gets one from the tool
    that deploys it.
    """
    # A digest pins the image, and a variable may hide its tag.
    if not image or "@" in image or "$" in image or UNKNOWN_TEXT in image:
        return
    name, colon, tag = image.rpartition("/")[2].partition(":")
    if component.section == "services":
        moves = tag == "latest" or (tag in _MOVING_TAGS and pulls)
    else:
        has_major = any(word.isdigit() for word in name.split("-"))  # as `postgresql-15`: only its patches move
        is_unversioned = not colon or set(tag.split("-")) <= _MOVING_TAGS | _VARIANTS
        moves = is_unversioned and not has_major
        tag = tag or "latest"
    if moves:
        component.state("deploy.moving_tag", tag, origin)
