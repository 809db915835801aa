"""Finds what a repository's pipelines do with its files: which values they replace, and what they deploy."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterable, Sequence
from functools import cached_property
from itertools import chain

from archlint.importers.selection.environments import WantedEnvironment
from archlint.importers.selection.folder import Folder, shell_globs_to_regex
from archlint.importers.selection.purposes import purpose_of
from archlint.importers.selection.scripts import INSTALLS, ExtensionlessScripts, command_lines
from archlint.knowledge.words import word_list
from archlint.production.parts import Origin
lazy from archlint.importers.selection.set_options import SetOption, SetOptions

_PATHS = word_list("pipeline")
_SCRIPTS = word_list("script")
_CHART_WORDS = re.compile(r"(?i)helm|chart")
_STACK = re.compile(r"\bdocker stack (?:deploy|up)\b")
_LONGEST_LINE = 2_000
_SETS_IMAGE = re.compile(r"\bset image\b|\bnewTag\b|--set(?:-string)?[ =][^ =]{0,100}(?:[tT]ag|[iI]mage)=")
_SED_OR_YQ = re.compile(r"\b(?:sed|yq)\b")
_WRITES_DOTENV = re.compile(r"(?:>|\btee\b|\bsed\b)[^>]{0,200}?(?<![\w.])\.env(?![\w.])")
_ASSIGNED = re.compile(r"\b([A-Z][A-Z0-9_]{0,100})=")
_STEP = re.compile(r"^ *- (?=[\w-]+:)", re.MULTILINE)
_DEPLOYS = re.compile(rf"\b(?:{'|'.join(word_list('deploying command'))})\b")
_TERRAFORM_VARIABLE = re.compile(r"""(?:\bTF_VAR_|\s-var[ =]["']?)([\w-]{1,100})["']?(?:=|: )""")
_WRITES_TFVARS = re.compile(r"(?:>|\btee\b)[^>\n]{0,200}?\.tfvars\b|tfvars[\w-]{0,20}: [|>]")
_IN_TFVARS = re.compile(r"""^ {0,40}(?:(?:echo|printf) ["']?)?(\w{1,100}) {0,40}=""", re.MULTILINE)
_ONLY_BUILDS = re.compile(r"compose\b[^&;]{0,300} (?:build|push|config)(?: [^&;]{0,300})?$")
_PARAMETER = re.compile(r"""(?:\s-p|--param)[ =]["']?(\w{1,200})=""")
_STAGE = re.compile(r"""\s(?:--stage|-s)[ =]["']?([\w-]{1,100})""")
_RUNS_SERVERLESS = re.compile(r"\b(?:serverless|sls)\b")
_PUSH = re.compile(r"\s*(?:- )?(?:run: |command: )?cf[78]? push\b")
_ROLLS = re.compile(r"--strategy[ =]rolling")
_OWN_STRATEGY = re.compile("|".join(word_list("own strategy of cf push")), re.IGNORECASE)


class Pipelines:
    """The pipelines and scripts of a repository.

    Their lines are searched, not parsed; a doubt makes a value unknown.
    """

    def __init__(self, repository: Folder) -> None:
        self._repository = repository
        self._extensionless = ExtensionlessScripts(repository)
        self._with_word: dict[str, list[str]] = {}

    def replace_tag_of(self, image: str) -> bool:
        """Return whether a pipeline may replace an image's tag: by its name, a variable or a chart's value."""
        name = image.rpartition("/")[2].partition(":")[0]
        for line in (*self._pipeline_lines, *self._script_lines("--set")):
            if match := _SETS_IMAGE.search(line):
                sets_chart_value = match.group().startswith("--set")
                if name in line or sets_chart_value:
                    return True
                arguments = line[match.end() :]
                if not _names_an_image(arguments):  # a variable may hold any image
                    return True
            elif _SED_OR_YQ.search(line) and (f"{name}:" in line or ":latest" in line):
                return True
        return False

    def mention(self, name: str) -> bool:
        """Return whether some line of a pipeline contains a name, such as that of a file or a build argument."""
        return any(name in line for line in self._pipeline_lines)

    def apply(self, path: str) -> bool:
        """Return whether a pipeline passes a file or folder to kubectl or Kustomize."""
        argument = re.compile(rf"(?:kubectl|kustomize|\boc)\b.{{0,300}}(?<![\w-]){re.escape(path)}/?(?![\w./-])")
        return any(argument.search(line) for line in self._pipeline_lines)

    def give_to_swarm(self, name: str) -> bool:
        """Return whether `docker stack deploy` names this Compose file, or takes its file only from a variable."""
        lines = filter(_STACK.search, self._script_lines("docker stack"))
        return any(name in line or not re.search(r"\.ya?ml", line) for line in lines)

    def name_chart(self, folder: str) -> bool:
        """Return whether a script mentions a chart: by its last two folders, or by name in a line about Helm."""
        end = "/".join(folder.split("/")[-2:])
        name = posixpath.basename(folder)
        word = re.compile(rf"(?<![\w-]){re.escape(name)}(?![\w-])")
        lines = filter(word.search, self._script_lines(name))
        return any(end in line or _CHART_WORDS.search(line) for line in lines)

    def set_options(self, chart: str, files: Sequence[str], wanted: WantedEnvironment) -> list[SetOption]:
        """Return the `--set` options that may be for the release of a chart with these values `files`."""
        if not self._script_lines("--set"):
            return []
        return list(SetOptions(self._scripts, wanted, chart, files))

    def places_of(self, option: SetOption) -> list[Origin]:
        """Return the places where an option's script has its key and text."""
        pattern = re.compile(rf"(?<![\w.])({re.escape(option.key)})[\"']?=[\"']?{re.escape(option.text)}(?![\w.])")
        file = self._repository.file(option.path)
        return [Origin(file, *match.span(1)) for match in pattern.finditer(file.text)] if file else []

    def may_run(self, name: str) -> bool:
        """Return whether a script names a Compose file for more than building or pushing its images."""
        return not all(map(_ONLY_BUILDS.search, self._script_lines(name)))

    def install_only_by_name(self) -> bool:
        """Return whether the scripts install charts, and never take a chart's name from a variable."""
        lines = list(filter(INSTALLS.search, self._script_lines("helm")))
        return bool(lines) and not any(re.search(r"/[\"']?\$|matrix\.|inputs\.", line) for line in lines)

    def variables(self) -> frozenset[str]:
        """Return the names of the variables that a pipeline writes to `.env`."""
        writing = (line for line in self._pipeline_lines if ".env" in line and _WRITES_DOTENV.search(line))
        return frozenset(name for line in writing for name in _ASSIGNED.findall(line))

    @cached_property
    def terraform_variables(self) -> frozenset[str]:
        """Return the names of the Terraform variables that a pipeline passes, or writes to a `.tfvars` file."""
        written: list[str] = []
        for lines in self._pipeline_files.values():
            for step in _STEP.split("\n".join(lines)):
                if "tfvars" in step and _WRITES_TFVARS.search(step):
                    written += _IN_TFVARS.findall(step)
        passed = frozenset(name for line in self._pipeline_lines for name in _TERRAFORM_VARIABLE.findall(line))
        # Variables such as `app_name` are left out, because their defaults are still good labels for components.
        return passed.union(name for name in written if not name.endswith("name"))

    @cached_property
    def template_parameters(self) -> frozenset[str]:
        """Return the names of the parameters that a pipeline passes to OpenShift templates."""
        return frozenset(name for line in self._pipeline_lines for name in _PARAMETER.findall(line))

    @cached_property
    def stages(self) -> frozenset[str]:
        """Return the stages that pipelines and scripts pass to `serverless deploy`."""
        commands = filter(_RUNS_SERVERLESS.search, self._script_lines("deploy"))
        return frozenset(stage for command in commands for stage in _STAGE.findall(command))

    def strategy_of_push(self) -> str | None:
        """Return `rolling` or `recreate` for the `cf push` commands, or None if there are none or it is unclear.

        Scripts that move routes or start the application have their own strategy.
        """
        pushes = [
            line
            for line in self._pipeline_lines
            if _PUSH.match(line) and "--no-start" not in line and "--task" not in line
        ]
        if pushes and all(_ROLLS.search(line) for line in pushes):
            return "rolling"
        return "recreate" if pushes and not any(map(_OWN_STRATEGY.search, self._pipeline_lines)) else None

    def scripts_without_extension(self) -> list[str]:
        return [path for path in self._scripts if "." not in posixpath.basename(path)]

    def deployment(self) -> tuple[str, str] | None:
        """Return the path and command of the first pipeline that deploys something, or None."""
        for path, lines in self._pipeline_files.items():
            for line in lines:
                if match := _DEPLOYS.search(line):
                    return path, match[0]
        return None

    @cached_property
    def _pipeline_lines(self) -> list[str]:
        return [line for lines in self._pipeline_files.values() for line in lines]

    @cached_property
    def _pipeline_files(self) -> dict[str, list[str]]:
        """Return the lines of each pipeline file, by path."""
        expression = shell_globs_to_regex(_PATHS)
        return self._read_lines((*self._repository.matching(expression), *self._extensionless.named_like(expression)))

    @cached_property
    def _scripts(self) -> dict[str, list[str]]:
        """Return the lines of each script and pipeline file, by path."""
        named = self._read_lines(path for path in self._repository.named(*_SCRIPTS) if not purpose_of(path))
        scripts = self._with_called_scripts(self._pipeline_files)
        # A script in a folder such as `hack` is for developers, unless a pipeline runs it.
        called = self._with_called_scripts(named)
        return scripts | {path: lines for path, lines in called.items() if not purpose_of(path)}

    def _with_called_scripts(self, callers: dict[str, list[str]]) -> dict[str, list[str]]:
        """Return the lines of these files, and of the extensionless scripts that they run, directly or not."""
        scripts = dict(callers)
        while callers:
            called = self._extensionless.run_by(chain.from_iterable(callers.values()))
            callers = self._read_lines(path for path in called if path not in scripts)
            scripts |= callers
        return scripts

    def _script_lines(self, word: str) -> list[str]:
        """Return the lines of all scripts and pipelines that contain a word."""
        if word not in self._with_word:
            self._with_word[word] = [line for lines in self._scripts.values() for line in lines if word in line]
        return self._with_word[word]

    def _read_lines(self, paths: Iterable[str]) -> dict[str, list[str]]:
        """Return the lines of each file, with continued lines joined and without comments."""
        files = ((path, self._repository.file(path)) for path in paths if self._repository.resolve("", path))
        lines = {path: command_lines(file.text.splitlines()) for path, file in files if file}
        return {path: [line[:_LONGEST_LINE] for line in file_lines] for path, file_lines in lines.items()}


def is_script_name(path: str) -> bool:
    """Return whether a path is that of a pipeline, a script, or a script to deploy that has no extension."""
    is_pipeline = re.compile(shell_globs_to_regex(_PATHS)).match
    if is_pipeline(path):
        return True
    name = posixpath.basename(path)
    is_script = re.match(shell_globs_to_regex(_SCRIPTS), name) or ("." not in name and is_pipeline(f"{path}.sh"))
    return bool(is_script) and not purpose_of(path)


def _names_an_image(arguments: str) -> bool:
    """Return whether the arguments have a literal image name before the tag, rather than a variable."""
    name, colon, _ = arguments.partition(":")
    return bool(colon) and "$" not in name.rpartition("/")[2] and bool(name.strip())
