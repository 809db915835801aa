"""`archlint lsp`."""

from __future__ import annotations

import gc
import os
import sys
from contextlib import redirect_stdout
from importlib.util import find_spec

import click

from archlint.engine import exit_codes
from archlint.files.errors import UsageError
lazy from archlint.cli.editing.requests import request_of_check
lazy from archlint.editing.server import server_for


@click.command("lsp")
@click.option("--stdio", is_flag=True, hidden=True, expose_value=False, help="Some editors add this.")
def command() -> int:
    """Start the language server (LSP) on standard input and output.

    It provides findings as you type, name completion, renaming, and the same autofixes as `check --fix`. Requires the
    `lsp` extra: pip install 'pygls>=3'.
    """
    if find_spec("pygls") is None:
        raise UsageError("the `lsp` extra is not installed. For pip, run `pip install 'pygls>=3'`")
    gc.enable()  # it's off for other commands, which are too short-lived to benefit
    # A plugin that prints must not write into the protocol. The server closes what it is given.
    with open(os.dup(sys.stdout.fileno()), "wb") as protocol, redirect_stdout(sys.stderr):
        server_for(request_of_check).start_io(sys.stdin.buffer, protocol)
    return exit_codes.CLEAN
