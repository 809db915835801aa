"""What people see in an editor: the real yaml-language-server with the schema that `archlint init` writes."""

import json
import subprocess
from itertools import count
from pathlib import Path

import pytest

from archlint.cli.main import main

pytestmark = pytest.mark.tier("ci")
ROOT = Path(__file__).resolve().parents[2]
HEAD = "# yaml-language-server: $schema=./archlint.schema.json\n"
SHOP = "archlint: 1\nsystem: {name: shop}\n"
CALL = "services:\n  web:\n    calls:\n      - to: db\n        "
CURSOR = "§"
SETTINGS = {"validate": True, "hover": True, "completion": True, "schemaStore": {"enable": False}}
"""Without the schema store, the server asks nothing of the network."""


class Editor:
    """A client that does one thing at a time."""

    def __init__(self, server, folder):
        self.server = server
        self.folder = folder
        self.numbers = count(1)
        self.ask("initialize", processId=None, rootUri=folder.as_uri(), capabilities={})
        self.send(method="initialized", params={})

    def send(self, **message):
        body = json.dumps({"jsonrpc": "2.0", **message}).encode()
        self.server.stdin.write(b"Content-Length: %d\r\n\r\n%s" % (len(body), body))
        self.server.stdin.flush()

    def receive(self, is_wanted):
        while True:
            length = int(self.server.stdout.readline().split(b":")[1])
            self.server.stdout.readline()
            message = json.loads(self.server.stdout.read(length))
            if "id" in message and "method" in message:
                items = message["params"].get("items", ())
                self.send(id=message["id"], result=[SETTINGS if item["section"] == "yaml" else {} for item in items])
            elif is_wanted(message):
                return message

    def ask(self, method, **params):
        number = next(self.numbers)
        self.send(id=number, method=method, params=params)
        return self.receive(lambda message: message.get("id") == number)["result"]

    def open(self, text):
        uri = (self.folder / f"{next(self.numbers)}.archlint.yaml").as_uri()
        document = {"uri": uri, "languageId": "yaml", "version": 1, "text": HEAD + text.replace(CURSOR, "")}
        self.send(method="textDocument/didOpen", params={"textDocument": document})
        return uri

    def errors(self, text):
        uri = self.open(text)
        found = self.receive(lambda message: message.get("params", {}).get("uri") == uri)
        self.send(method="textDocument/didClose", params={"textDocument": {"uri": uri}})
        return [error["message"] for error in found["params"]["diagnostics"]]

    def at_cursor(self, method, text):
        lines = (HEAD + text).partition(CURSOR)[0].split("\n")
        position = {"line": len(lines) - 1, "character": len(lines[-1])}
        return self.ask(f"textDocument/{method}", textDocument={"uri": self.open(text)}, position=position)

    def offers(self, text):
        return {item["label"] for item in self.at_cursor("completion", text)["items"]}


@pytest.fixture(scope="module")
def editor(program, tmp_path_factory):
    command = ["timeout", "120", program("yaml-language-server"), "--stdio"]  # against a hang, and no measure
    folder = tmp_path_factory.mktemp("editor")
    assert main(["init", "--empty", str(folder)]) == 0
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as server:
        try:
            yield Editor(server, folder)
        finally:
            server.terminate()


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (f"{CALL}timeout: 2 seconds", "Use a duration or `none`. Example: 200ms."),
        (f"{CALL}timeout: 2", "Use a duration or `none`. Example: 200ms."),
        (f"{CALL}retries: {{atempts: 2}}", "Property atempts is not allowed."),
        (f"{CALL}idempotency: natral", "Use a mapping, `natural`, `compare-and-set` or `none`."),
        ("services: {web: {health_check: [{knd: liveness}]}}", "Property knd is not allowed."),
        ("services: {web: {rate_limit: {rate: 100}}}", "Use a rate. Example: 1200/s."),
        ("services: {my web: {}}", "Use only letters, digits, `.`, `_` and `-`."),
    ],
)
def test_a_slip_gets_one_message_in_words(editor, text, message):
    assert editor.errors(f"{SHOP}{text}\n") == [message]


def test_a_large_manifest_gets_no_message(editor):
    text = (ROOT / "fixtures" / "systems" / "storefront.archlint.yaml").read_text("utf-8")
    assert editor.errors(text.partition("\n")[2]) == []  # its first line names another schema


def test_values_that_fit_the_field_are_offered(editor):
    assert editor.offers(f"{SHOP}{CALL}timeout: {CURSOR}\n") == {"300ms", "none"}
    assert editor.offers(f"{SHOP}services:\n  web:\n    calls:\n      - to: {CURSOR}\n") == set()
    assert {"cassandra", "rabbitmq"} <= editor.offers(f"{SHOP}datastores:\n  db:\n    technology: {CURSOR}\n")
    assert {"attempts", "backoff"} <= editor.offers(f"{SHOP}{CALL}retries:\n          {CURSOR}\n")


def test_a_completed_key_brings_no_value_with_it(editor):
    """An example or a `none` would stand there as a fact."""
    items = editor.at_cursor("completion", f"{SHOP}{CALL}{CURSOR}\n")["items"]
    inserted = {item["label"]: item["insertText"].strip() for item in items}
    assert [inserted[key] for key in ("timeout", "retries", "share")] == ["timeout:", "retries:", "share:"]


def test_hover_shows_the_page_of_the_field(editor):
    page = editor.at_cursor("hover", f"{SHOP}{CALL}time{CURSOR}out: 1s\n")["contents"]["value"]
    assert "Where to look: HTTP client or database driver settings" in page
    page = editor.at_cursor("hover", f"{SHOP}{CALL}ret{CURSOR}ries: {{attempts: 2}}\n")["contents"]["value"]
    assert "`archlint explain services.calls.retries`" in page
