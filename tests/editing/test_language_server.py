"""`archlint lsp`, as a process, with a client that has the capabilities of a real editor."""

import asyncio
import sys
from pathlib import Path

import pytest
import pytest_lsp
from lsprotocol import types
from pygls.exceptions import JsonRpcException
from pygls.uris import to_fs_path

from archlint.cli.main import main

SHOP = """\
archlint: 1
system: {name: shop}
services:
  web:
    replicas: 4
    capacity: {concurrency: 4, service_time: 80ms}
    calls:
      - {to: bank/ledger, timeout: 1s}
    publishes: [bank/events/paid]
flows:
  buy: {description: 🙂, entry: web, peak: 100/s}
"""
BANK = """\
archlint: 1
system: {name: bank}
services:
  audit:
    calls: ["ledger"]
    consumes: [events/paid]
    origins: {"calls[ledger].to": read audit.yaml:3}
datastores:
  ledger: {nodes: 3}
brokers:
  events: {topics: {paid: {}}}
waivers:
  - {check: LAW120, path: datastores.ledger.nodes}
"""
COUNTING = ["utf-16-le", 2]
"""The encoding that the client and the server agreed to count columns in, and the bytes of one column."""
pytestmark = [pytest.mark.tier("ci"), pytest.mark.asyncio(loop_scope="module")]


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    folder = tmp_path_factory.mktemp("with space")
    (folder / "shop.archlint.yaml").write_text(SHOP, encoding="utf-8")
    (folder / "bank.archlint.yaml").write_text(BANK, newline="\r\n")
    (folder / "archlint.toml").write_text('ignore = ["MAN020"]\n')
    return folder


@pytest_lsp.fixture(
    scope="module",
    params=["visual-studio-code", "neovim"],
    config=pytest_lsp.ClientServerConfig(server_command=[sys.executable, "-m", "archlint", "lsp"]),
)
async def client(request, lsp_client: pytest_lsp.LanguageClient, folder):
    capabilities = pytest_lsp.client_capabilities(request.param)
    server = await lsp_client.initialize_session(types.InitializeParams(capabilities, root_uri=folder.as_uri()))
    COUNTING[:] = ("utf-8", 1) if server.capabilities.position_encoding == "utf-8" else ("utf-16-le", 2)
    item = types.TextDocumentItem(shop(folder).uri, "yaml", 1, SHOP)
    lsp_client.text_document_did_open(types.DidOpenTextDocumentParams(item))
    await findings_of(lsp_client, folder)
    yield
    await lsp_client.shutdown_session()


def shop(folder):
    return types.TextDocumentIdentifier((folder / "shop.archlint.yaml").as_uri())


async def findings_of(client, folder):
    client.diagnostics.pop(shop(folder).uri, None)
    async with asyncio.timeout(60):  # a guard against a server that hangs, and no measure
        while shop(folder).uri not in client.diagnostics:
            assert not client.messages
            await asyncio.sleep(0.01)
    return {finding.code: finding for finding in client.diagnostics[shop(folder).uri]}


async def typed(client, folder, text):
    document = types.VersionedTextDocumentIdentifier(2, shop(folder).uri)
    change = types.TextDocumentContentChangeWholeDocument(text)
    client.text_document_did_change(types.DidChangeTextDocumentParams(document, [change]))
    return await findings_of(client, folder)


def after(words, text=SHOP):
    before = text[: text.index(words) + len(words)].split("\n")
    return types.Position(len(before) - 1, len(before[-1].encode(COUNTING[0])) // COUNTING[1])


def applied(edits, text):
    encoding, size = COUNTING
    lines = text.splitlines(keepends=True)
    for edit in sorted(edits, key=lambda edit: edit.range.start, reverse=True):
        start = edit.range.start
        end = edit.range.end
        line = lines[start.line].encode(encoding)
        line = line[: size * start.character] + edit.new_text.encode(encoding) + line[size * end.character :]
        lines[start.line] = line.decode(encoding)
    return "".join(lines)


async def test_a_finding_comes_and_goes_while_typing(client, folder):
    found = await typed(client, folder, SHOP.replace("100/s", "400/s"))
    assert found["LAW020"].severity == types.DiagnosticSeverity.Error
    assert found["LAW020"].range.start == after("capacity: {")
    assert "MAN020" not in found
    assert "LAW020" not in await typed(client, folder, SHOP)


@pytest.mark.parametrize(
    ("words", "names"),
    [
        ("    runs_on: [ba", ["bank/audit", "bank/ledger", "bank/events"]),
        ("    consumes:\n      - {from: ", ["bank/events/paid"]),
        ("    description: ", []),
    ],
)
async def test_names_are_completed_in_a_line_that_is_not_finished(client, folder, words, names):
    text = SHOP.replace("flows:", f"{words}\nflows:")
    await typed(client, folder, text)
    items = await client.text_document_completion_async(types.CompletionParams(shop(folder), after(words, text)))
    assert sorted(item.label for item in items) == sorted(names)


async def test_definition_references_and_figures(client, folder):
    await typed(client, folder, SHOP)
    (defined,) = await client.text_document_definition_async(types.DefinitionParams(shop(folder), after("bank/led")))
    assert (Path(to_fs_path(defined.uri)).name, defined.range.start.line) == ("bank.archlint.yaml", 8)
    asked = types.ReferenceParams(types.ReferenceContext(False), shop(folder), after("bank/led"))
    assert len(await client.text_document_references_async(asked)) == 4
    hover = await client.text_document_hover_async(types.HoverParams(shop(folder), after("entry: w")))
    assert "requests at peak: 100/s" in hover.contents.value
    assert "highest utilisation at peak: 50%" in hover.contents.value  # 100/s x 80ms in 16 slots
    hover = await client.text_document_hover_async(types.HoverParams(shop(folder), after("  bu")))
    assert "expected availability" in hover.contents.value


@pytest.mark.parametrize(
    ("words", "old"), [("bank/led", "ledger"), ("to: ba", "bank"), ("/eve", "events"), ("/pa", "paid"), ("y: w", "web")]
)
async def test_a_rename_leaves_both_manifests_valid(client, folder, tmp_path, capsys, words, old):
    await typed(client, folder, SHOP)
    edit = await client.text_document_rename_async(types.RenameParams(shop(folder), after(words), "renamed"))
    changes = {Path(to_fs_path(uri)).name: edits for uri, edits in edit.changes.items()}
    for name, text in (("shop.archlint.yaml", SHOP), ("bank.archlint.yaml", BANK)):
        assert applied(changes.get(name, ()), text) == text.replace(old, "renamed")
        (tmp_path / name).write_text(applied(changes.get(name, ()), text), encoding="utf-8")
    assert main(["check", str(tmp_path), "--select", "MAN004,MAN017", "--fail-on", "info"]) == 0


@pytest.mark.parametrize("name", ["audit", "two words", "true"])
async def test_a_rename_that_would_break_a_manifest_is_refused(client, folder, name):
    await typed(client, folder, SHOP)
    with pytest.raises(JsonRpcException, match=name):
        await client.text_document_rename_async(types.RenameParams(shop(folder), after("bank/led"), name))


async def test_a_fix_is_a_code_action(client, folder):
    text = SHOP.replace("entry: web, peak: 100/s", "entry: web, peak: 100 rps")
    finding = (await typed(client, folder, text))["MAN005"]
    asked = types.CodeActionParams(shop(folder), finding.range, types.CodeActionContext([finding]))
    (action,) = await client.text_document_code_action_async(asked)
    assert applied(action.edit.changes[shop(folder).uri], text) == SHOP


async def test_the_fix_of_a_finding_is_a_quick_fix_that_takes_it_away(client, folder):
    text = SHOP.replace("timeout: 1s}", "timeout: 1s, access: write, hedge: {after: 50ms}}  # 🙂 stays")
    finding = (await typed(client, folder, text))["PAT060"]
    asked = types.CodeActionParams(shop(folder), finding.range, types.CodeActionContext([finding]))
    actions = await client.text_document_code_action_async(asked)
    own = [action for action in actions if action.diagnostics[0].code == "PAT060"]
    assert [action.title[:30] for action in own] == ["Disable hedging for this write", "Send the same idempotency key "]
    assert not any(action.is_preferred for action in actions)
    fixed = [applied(action.edit.changes[shop(folder).uri], text) for action in own]
    assert fixed[0] == text.replace("{after: 50ms}", "none")
    for repaired in fixed:
        assert "PAT060" not in await typed(client, folder, repaired)
