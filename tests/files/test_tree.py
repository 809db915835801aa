"""A revision as a tree of files: the same as a checkout of it, to every reader."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest

from archlint.files.errors import UsageError
from archlint.files.revision import revision_of
from archlint.files.tree import DISK, Tree
from archlint.importers.importing import SourceRequest, import_sources

BOOKSHOP = Path(__file__).parents[2] / "examples" / "bookshop"


def git(*arguments: str) -> None:
    settings = ("-c", "user.name=A", "-c", "user.email=a@example.org", "-c", "protocol.file.allow=always")
    subprocess.run(["git", *settings, *arguments], check=True, capture_output=True)


def write(files: dict[str, str]) -> None:
    for name, text in files.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        if text.startswith("->"):
            Path(name).symlink_to(text[2:])
        else:
            Path(name).write_text(text)


def commit(folder: str = ".") -> None:
    git("-C", folder, "add", "-A")
    git("-C", folder, "commit", "-m", "change")


def seen(tree: Tree, folder: str = ".") -> dict[str, object]:
    found: dict[str, object] = {}
    for name, is_folder in tree.entries(folder).items():
        path = os.path.join(folder, name)
        if name != ".git":
            content = tree.content(path) if tree.is_file(path) else None
            found[path] = tree.kind(path), tree.is_link(path), tree.real(path), content
            found |= seen(tree, path) if is_folder else {}
    return found


@pytest.fixture(autouse=True)
def repository(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "shop").mkdir()
    monkeypatch.chdir(tmp_path / "shop")
    git("init", "-b", "main")


@pytest.mark.parametrize("is_committed", [False, True])
@pytest.mark.needs("symlinks")
def test_a_revision_is_what_its_checkout_was(is_committed: bool) -> None:
    write({"same": "1", "edited": "2", "gone/deep/file": "3", "folder/file": "4", "file": "5", "large": "6" * 2**21})
    write({"link": "->gone/deep", "kept": "->edited", "out": "->..", "loop": "->loop", ".gitignore": "*.tgz\n"})
    write({"charts/a.tgz": "ignored, and there for both sides"})
    commit()
    before = seen(DISK)
    git("switch", "-c", "change")
    git("rm", "-r", "gone", "folder", "file", "link", "out", "loop", "large")
    write({"edited": "7", "new/file": "8", "new/b.tgz": "9", "file/inner": "10", "folder": "->new", "link": "11"})
    if is_committed:
        commit()
    tree = revision_of("main", ["."]).tree
    assert seen(tree) == before
    assert tree.content("link/../deep/file") == b"3"
    assert tree.content("large", 3) == b"666"
    assert not any(map(tree.has, ["new/b.tgz", "file/inner", "folder/b.tgz"]))


def test_a_partial_clone_fetches_what_it_lacks_or_names_it() -> None:
    write({"values.yaml": "replicas: 4", "other.yaml": "a: 1"})
    commit()
    write({"values.yaml": "replicas: 1", "other.yaml": "a: 2"})
    commit()
    git("config", "uploadpack.allowFilter", "true")
    for name in ("online", "offline"):
        git("clone", "--filter=blob:none", Path.cwd().as_uri(), f"../{name}")
    assert revision_of("HEAD^", ["../online"]).tree.content("../online/values.yaml") == b"replicas: 4"
    git("-C", "../offline", "remote", "set-url", "origin", "../nowhere")
    with pytest.raises(UsageError, match=r"values\.yaml"):
        revision_of("HEAD^", ["../offline"]).tree.content("../offline/values.yaml")


def test_a_submodule_is_read_at_its_older_commit() -> None:
    write({"../charts/values.yaml": "replicas: 4"})
    git("-C", "../charts", "init")
    commit("../charts")
    git("submodule", "add", "../charts")
    commit()
    before = seen(DISK)
    write({"charts/values.yaml": "replicas: 1", "charts/new.yaml": ""})
    commit("charts")
    assert seen(revision_of("HEAD", ["."]).tree) == before


@pytest.mark.needs("symlinks")
def test_a_draft_of_a_revision_reads_nothing_of_the_disk() -> None:
    shutil.copytree(BOOKSHOP, "deploy")
    write({"edge/compose.prod.yaml": "services: {edge: {image: '${IMAGE}', env_file: edge.env}}"})
    write({"edge/.env": "IMAGE=nginx:1.27", "edge/edge.env": "A=b", "out.yaml": "->../secret.yaml"})
    commit()
    asked = [
        SourceRequest("auto", ("deploy",)),
        SourceRequest("compose", ("edge/compose.prod.yaml",)),
        SourceRequest("kubernetes", (".",)),
    ]
    before = import_sources(asked)
    git("rm", "-r", ".")
    after = import_sources(asked, tree=revision_of("HEAD", ["."]).tree)
    assert "nginx" in before.text()
    assert (after.text(), after.inventory, after.left_out) == (before.text(), before.inventory, before.left_out)
    assert "is a symlink that points outside" in after.left_out[0]
