"""Finds the libraries that an application uses, and their versions."""

from __future__ import annotations

import re
from collections.abc import Iterator
from fnmatch import fnmatchcase

from archlint.importers.sources.applications.application import Application, LibraryUse
from archlint.importers.sources.applications.commands import starts
from archlint.knowledge.libraries.building import languages
from archlint.knowledge.libraries.library import Library
from archlint.production.parts import Origin
from archlint.production.programs import program_name

_TAG = re.compile(r"v?(\d{1,4}(?:\.\d{1,4}){0,2})")
_NODE_IN_NAME = re.compile(r"nodejs-?(\d{2})\b")


def uses_of(application: Application) -> Iterator[LibraryUse]:
    """Yield a use for each known library that the application uses."""
    code = application.code
    for language in languages().values():
        for library in language.libraries:
            is_language_neutral = not language.sources
            fits_code = code is not None and (code.language == language.name or is_language_neutral)
            # A library with a start command can be recognised without any code.
            is_possible = fits_code or bool(library.commands)
            if is_possible and (origin := _evidence_of_use(application, library)) is not None:
                yield LibraryUse(application, library, origin, _library_version(application, library))


def _evidence_of_use(application: Application, library: Library) -> Origin | None:
    """Return the place that shows that the application uses the library, or None if it does not use it.

    Each kind of sign that the library lists must be present: a start command, a package, and a keyword in the source.
    """
    code = application.code
    words = application.words
    package = code.package(library.packages) if code else None
    replacing_packages = library.unless
    if code is not None and code.package(replacing_packages):
        return None
    if library.commands and not any(starts(words, command) for command in library.commands):
        # The command doesn't start it, but the base image may.
        image = application.image.base.rpartition("/")[2]
        is_its_image = any(fnmatchcase(image if ":" in image else f"{image}:", pattern) for pattern in library.images)
        return application.program.origin if is_its_image else None
    is_the_program = fnmatchcase(program_name(words), f"{library.id}*")
    if library.packages and package is None and not is_the_program:
        return None
    if keywords := library.used:
        files = code.having(keywords) if code else []
        if not files:
            return None
        keyword = next(keyword for keyword in keywords if keyword in files[0].code)
        offset = files[0].code.find(keyword)
        return files[0].origin(offset, offset + len(keyword.rstrip("({")))
    return words[0].origin if library.commands or package is None else package.origin


def _library_version(application: Application, library: Library) -> str | None:
    """Return the version of a library, from the tag or name of the base image, or else from the packages."""
    name, _, tag = application.image.base.rpartition("/")[2].partition(":")
    if name in library.version_of:
        return match[1] if (match := _TAG.match(tag)) else None
    if "node" in library.version_of and (match := _NODE_IN_NAME.match(name)):
        return match[1]
    code = application.code
    names = library.version_of or library.packages
    packages = (code.package((name,)) for name in names) if code else ()
    return next((package.version for package in packages if package and package.version), None)
