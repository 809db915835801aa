"""`archlint lsp` on a live manifest, with a real client."""

import asyncio
import sys

import pytest
import pytest_lsp
import yaml
from lsprotocol import types
from pygls.exceptions import JsonRpcException

SHOP = """\
archlint: 1
from: auto
system: {name: shop}
services:
  web:
    load: {peak: 800/s}
    capacity: {per_replica: 200/s}
    calls: [orders]
"""
COMPOSE = """\
services:
  web:
    image: shop/web:1.4
    deploy: {replicas: 2}
  mailer: {image: shop/mailer:1.4}
  orders: {image: postgres:16}
"""
pytestmark = [pytest.mark.tier("ci"), pytest.mark.asyncio(loop_scope="module")]


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    folder = tmp_path_factory.mktemp("live")
    (folder / ".git").mkdir()
    (folder / "archlint.yaml").write_text(SHOP)
    (folder / "compose.yaml").write_text(COMPOSE)
    return folder


@pytest_lsp.fixture(
    scope="module", config=pytest_lsp.ClientServerConfig(server_command=[sys.executable, "-m", "archlint", "lsp"])
)
async def client(lsp_client: pytest_lsp.LanguageClient, folder):
    capabilities = pytest_lsp.client_capabilities("visual-studio-code")
    await lsp_client.initialize_session(types.InitializeParams(capabilities, root_uri=folder.as_uri()))
    item = types.TextDocumentItem(named(folder).uri, "yaml", 1, SHOP)
    lsp_client.text_document_did_open(types.DidOpenTextDocumentParams(item))
    await published(lsp_client, folder)
    yield
    await lsp_client.shutdown_session()


def named(folder, file="archlint.yaml"):
    return types.TextDocumentIdentifier((folder / file).as_uri())


async def published(client, folder):
    """By file, the lines of the findings on too few replicas."""
    client.diagnostics.pop(named(folder).uri, None)
    async with asyncio.timeout(60):  # a guard against a server that hangs, and no measure
        while named(folder).uri not in client.diagnostics:
            assert not client.messages
            await asyncio.sleep(0.01)
    await client.text_document_hover_async(types.HoverParams(named(folder), types.Position(0, 0)))  # all have arrived
    shown = ((uri.rpartition("/")[2], own) for uri, found in client.diagnostics.items() for own in found)
    return {file: finding.range.start.line + 1 for file, finding in shown if finding.code == "LAW130"}


async def typed(client, folder, text):
    document = types.VersionedTextDocumentIdentifier(2, named(folder).uri)
    change = types.TextDocumentContentChangeWholeDocument(text)
    client.text_document_did_change(types.DidChangeTextDocumentParams(document, [change]))
    return await published(client, folder)


async def saved(client, folder, text):
    (folder / "compose.yaml").write_text(text)
    client.text_document_did_save(types.DidSaveTextDocumentParams(named(folder, "compose.yaml")))
    return await published(client, folder)


def after(words, text):
    before = text[: text.index(words) + len(words)].split("\n")
    return types.Position(len(before) - 1, len(before[-1]))


async def test_files_are_read_at_a_save_and_never_at_a_key(client, folder):
    both = {"compose.yaml": 4, "archlint.yaml": 5}
    assert await typed(client, folder, SHOP) == both
    assert await typed(client, folder, SHOP.replace("800/s", "80/s")) == {}
    (folder / "compose.yaml").write_text(COMPOSE.replace("2}", "9}"))
    assert await typed(client, folder, SHOP.replace("auto", "compose").replace("shop}", "shop, slo: 99%}")) == both
    assert await saved(client, folder, COMPOSE.replace("2}", "9}")) == {}
    await typed(client, folder, SHOP)
    assert await saved(client, folder, COMPOSE) == both


@pytest.mark.parametrize(
    ("words", "names"),
    [
        ("    depends_on: [", ["mailer", "orders"]),
        ("  sender: {deployed: ", ["mailer", "orders", "elsewhere", "none"]),
        ("  ma", ["mailer"]),
        ("datastores:\n  ", ["orders"]),
    ],
)
async def test_the_names_of_the_files_are_completed(client, folder, words, names):
    text = f"{SHOP}{words}\n"
    await typed(client, folder, text)
    at = types.Position(text.count("\n") - 1, len(words.rpartition("\n")[2]))
    items = await client.text_document_completion_async(types.CompletionParams(named(folder), at))
    assert sorted(item.label for item in items) == sorted(names)


@pytest.mark.parametrize(("words", "section", "old"), [("  we", "services", "web"), ("[ord", "datastores", "orders")])
async def test_a_rename_keeps_the_name_of_the_files(client, folder, words, section, old):
    await typed(client, folder, SHOP)
    edit = await client.text_document_rename_async(types.RenameParams(named(folder), after(words, SHOP), "renamed"))
    (whole,) = edit.changes[named(folder).uri]
    assert yaml.safe_load(whole.new_text)[section]["renamed"]["deployed"] == old
    assert await typed(client, folder, whole.new_text) == {"compose.yaml": 4, "archlint.yaml": 5}
    assert not [own for own in client.diagnostics[named(folder).uri] if own.code in ("MAN004", "MAN022")]


async def test_a_rename_to_a_name_of_the_files_is_refused(client, folder):
    await typed(client, folder, SHOP)
    with pytest.raises(JsonRpcException, match="mailer"):
        await client.text_document_rename_async(types.RenameParams(named(folder), after("  we", SHOP), "mailer"))
