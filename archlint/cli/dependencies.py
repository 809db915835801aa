"""Tells a library that does not load from a defect of archlint."""

from __future__ import annotations

from traceback import walk_tb

_OWN_PACKAGE = "archlint"


def broken_dependency(error: BaseException) -> str | None:
    """Return a message with the library and the reason if the error comes from importing one, or else None."""
    package = _package_being_imported(error) or _package_not_found(error)
    if package is None or package == _OWN_PACKAGE:
        return None
    reason = " ".join(str(error).split())
    return (
        f"failed to import the Python package `{package}`: {type(error).__name__}: {reason}; "
        "reinstall archlint in a fresh environment"
    )


def _package_being_imported(error: BaseException) -> str | None:
    """Return the outermost other package whose top-level code was running when the error was raised."""
    modules = (frame for frame, _ in walk_tb(error.__traceback__) if frame.f_code.co_name == "<module>")
    packages = (str(frame.f_globals.get("__name__")).partition(".")[0] for frame in modules)
    return next((package for package in packages if package != _OWN_PACKAGE), None)


def _package_not_found(error: BaseException) -> str | None:
    return error.name.partition(".")[0] if isinstance(error, ImportError) and error.name else None
