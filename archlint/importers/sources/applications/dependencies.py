"""Reads the packages that a folder depends on, and their versions."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Iterator, Mapping
from fnmatch import fnmatchcase

from msgspec import Struct

from archlint.importers.sources.applications.texts import Text
from archlint.production.parts import Origin

Requirements = Iterator[tuple[str, str, int]]
"""Package names, each with its version constraint and its offset in the text."""

_REQUIREMENT = re.compile(
    r"""(?:^|["'])[ \t]{0,20}+([A-Za-z][\w.-]{0,80}+)(?:\[[^\]\n]{0,80}\])?[ (]{0,2}"""
    r"""([=~<>!][^"'\n;]{0,40}|(?=["'\s]|$))""",
    re.MULTILINE,
)
_LOCKED = re.compile(r'^name = "([^"\n]{1,80})"\r?\nversion = "([^"\n]{1,40})"', re.MULTILINE)
_PIPFILE_LOCKED = re.compile(r'^ {8}"([\w.-]{1,80})": \{[^{}]{0,20000}?"version": "([^"\n]{1,40})"', re.MULTILINE)
_GEM = re.compile(r"""^(?: {4}|[ \t]*+gem ["'])([\w.-]{1,80})(?: \(|["'](?:, *["'])?)([^)"'\n]{0,40})""", re.MULTILINE)
_NPM_SECTION = re.compile(r'"dependencies"\s{0,9}:\s{0,9}\{[^{}]{0,50000}')
_NPM = re.compile(r'"([^"\n]{1,120})"\s{0,9}:\s{0,9}"([^"\n]{0,60})"')
_GO = re.compile(r"^(?:require)?[ \t]++([\w./-]{1,200}) (v[\d.]{1,20})(?![^\n]{0,80}// indirect)", re.MULTILINE)
_HEX = re.compile(r'\{:(\w{1,80}), "([^"\n]{1,40})"')
_NUGET = re.compile(r'(?:Sdk|<PackageReference\s{1,9}Include)="([^"\n]{1,120})"(?:\s{1,9}Version="([^"\n]{1,40})")?')
_MAVEN_IGNORED = re.compile(r"<(dependencyManagement|build|exclusions|profiles)>|<!--")
_MAVEN = re.compile(r"<artifactId>([\w.-]{1,120})</artifactId>(?:\s{0,80}<version>([^<]{1,40}))?")
_GRADLE = re.compile(
    r"""^[ \t]*+(?:implementation|api|runtimeOnly|compile)\b[^\n]{0,200}?"""
    r"""(?:["'][\w.-]{1,120}:|name\s?[:=]\s?["']|libs\.)([\w.-]{1,120})(?::([^"'\n]{1,40}))?""",
    re.MULTILINE,
)
_GRADLE_PLUGIN = re.compile(r"""\bid[ (]["']([\w.-]{1,120})["']\)? version ["']([^"'\n]{1,40})""")
_VERSION = re.compile(r"""=?\s?["']?(==|=|~=|~>|\^|~|v)?\s?(\d{1,9}(?:\.\d{1,9}){0,3})""")


class Package(Struct, frozen=True):
    """A dependency. `version` is the release line that all allowed versions share: `4` for `^4.2.1`."""

    version: str | None
    text: Text
    at: int

    @property
    def origin(self) -> Origin:
        return self.text.origin(self.at, self.at)


def _regex_reader(pattern: re.Pattern[str]) -> Callable[[str], Requirements]:
    """Return a reader of requirements for a pattern whose two groups are the name and the version."""
    return lambda text: ((match[1], match[2] or "", match.start(1)) for match in pattern.finditer(text))


def _read_package_json(text: str) -> Requirements:
    section = _NPM_SECTION.search(text)
    if section:
        for match in _NPM.finditer(text, *section.span()):
            name, constraint = match.groups()
            yield name, constraint, match.start(1)


def _read_pom(text: str) -> Requirements:
    """Yield the artifacts of a `pom.xml`, without tests, build plugins, managed versions, profiles and exclusions."""
    offset = 0
    # Replace the ignored sections with spaces, so that offsets stay valid.
    while ignored := _MAVEN_IGNORED.search(text, offset):
        offset = text.find(f"</{ignored[1]}>" if ignored[1] else "-->", ignored.end())
        offset = len(text) if offset < 0 else offset
        text = text[: ignored.start()] + " " * (offset - ignored.start()) + text[offset:]
    for match in _MAVEN.finditer(text):
        if "<scope>test" not in text[match.end() : match.end() + 300].partition("</dependency>")[0]:
            yield match[1], match[2] or "", match.start(1)


def _read_gradle(text: str) -> Requirements:
    # An alias in a version catalogue is usually the artifact with dots for hyphens.
    yield from ((name.replace(".", "-"), version, offset) for name, version, offset in _regex_reader(_GRADLE)(text))
    yield from _regex_reader(_GRADLE_PLUGIN)(text)


_FILES: Mapping[str, tuple[str, Callable[[str], Requirements]]] = {
    "*requirements*.txt": ("python", _regex_reader(_REQUIREMENT)),
    "pyproject.toml": ("python", _regex_reader(_REQUIREMENT)),
    "Pipfile": ("python", _regex_reader(_REQUIREMENT)),
    "setup.py": ("python", _regex_reader(_REQUIREMENT)),
    "uv.lock": ("python", _regex_reader(_LOCKED)),
    "poetry.lock": ("python", _regex_reader(_LOCKED)),
    "Pipfile.lock": ("python", _regex_reader(_PIPFILE_LOCKED)),
    "Gemfile": ("ruby", _regex_reader(_GEM)),
    "Gemfile.lock": ("ruby", _regex_reader(_GEM)),
    "pom.xml": ("java", _read_pom),
    "build.gradle": ("java", _read_gradle),
    "build.gradle.kts": ("java", _read_gradle),
    "go.mod": ("go", _regex_reader(_GO)),
    "*.csproj": ("dotnet", _regex_reader(_NUGET)),
    "mix.exs": ("elixir", _regex_reader(_HEX)),
    "composer.json": ("php", lambda _: iter(())),
    "package.json": ("node", _read_package_json),
}
"""The language and reader of each dependency file.

Node is last: any application may have a package.json for its pages.
"""
PATTERNS = tuple(_FILES)
LANGUAGES = tuple(dict.fromkeys(language for language, _ in _FILES.values()))


def language_of(path: str) -> str | None:
    """Return the language of a dependency file, or None for any other file."""
    kind = _language_and_reader(path)
    return None if kind is None else kind[0]


def _language_and_reader(path: str) -> tuple[str, Callable[[str], Requirements]] | None:
    folder, name = posixpath.split(path)
    if posixpath.basename(folder) == "requirements" and name.endswith((".txt", ".in")):
        name = "requirements.txt"
    return next((kind for pattern, kind in _FILES.items() if fnmatchcase(name, pattern)), None)


def packages_in(files: list[Text]) -> dict[str, Package]:
    """Return the packages in dependency files, by lower-case name. The most precise version wins."""
    packages: dict[str, Package] = {}
    for file in files:
        kind = _language_and_reader(file.name)
        if kind is None:
            continue
        language, read_requirements = kind
        for written_name, constraint, offset in read_requirements(file.code):
            name = written_name.lower()
            if language == "python":
                name = name.replace("_", "-")
            package = Package(_release_line(constraint), file, offset)
            if name not in packages or len(package.version or "") > len(packages[name].version or ""):
                packages[name] = package
    return packages


def _release_line(constraint: str) -> str | None:
    """Return the version prefix that a constraint fixes, such as `4` for `^4.2.1`, or None."""
    match = _VERSION.match(constraint.strip())
    if match is None:
        return None
    parts = match[2].split(".")
    # `^` pins the major version and `~` the minor. `~=` and `~>` pin all but the last part.
    fixed_parts = {"^": 1, "~": 2, "~=": len(parts) - 1, "~>": len(parts) - 1}.get(match[1] or "", len(parts))
    return ".".join(parts[: max(1, fixed_parts)])
