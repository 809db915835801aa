"""How far the files of a repository reach, and that ordinary links go on working."""

from __future__ import annotations

import os
from pathlib import Path

import pytest

from archlint.files.boundary import reject_link_out, repository_with, root_of, why_outside
from archlint.files.errors import UsageError


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """`repo` has a `.git`, `plain` has none; `home` is the person's."""
    for name in ("repo/.git", "repo/a/b", "repo/module", "plain/a", "home/own", "elsewhere"):
        (tmp_path / name).mkdir(parents=True)
    (tmp_path / "repo/module/.git").write_text("gitdir: ../.git/modules/module")  # as in a worktree too
    monkeypatch.chdir(tmp_path / "repo")
    for variable in ("HOME", "USERPROFILE"):
        monkeypatch.setenv(variable, str(tmp_path / "home"))
    return tmp_path


def test_the_root_is_the_nearest_with_git(folder: Path) -> None:
    assert root_of("a/b") == root_of("") == str(folder / "repo")
    assert root_of("module") == str(folder / "repo/module")


def test_without_git_the_current_folder_is_the_root_of_what_it_holds(
    folder: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert root_of("../plain/a") == str(folder / "plain/a")
    assert root_of("../plain/a", searched="../plain") == str(folder / "plain")
    monkeypatch.chdir("../plain")
    assert root_of("a") == str(folder / "plain")


@pytest.mark.parametrize("here", ["home", "."])
def test_all_that_a_person_has_is_no_repository(here: str, folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(folder / here)
    assert root_of(str(folder / "home/own")) == str(folder / "home/own")


@pytest.mark.parametrize(
    ("path", "reason"),
    [
        ("a", None),
        ("a/../new/file", None),
        (".", None),
        ("..", "is outside ROOT"),
        ("../repository", "is outside ROOT"),
        ("/etc/passwd", "is outside ROOT"),
        (".git", "is inside `.git`, which is reserved for git"),
        ("module/.git/config", "is inside `.git`, which is reserved for git"),
        ("a/../.GIT/config", "is inside `.git`, which is reserved for git"),
        ("a\0b", "is not a valid path"),
    ],
)
def test_what_a_file_of_a_repository_may_name(path: str, reason: str | None, folder: Path) -> None:
    root = str(folder / "repo")
    assert why_outside(path, root) == (reason and reason.replace("ROOT", root))


@pytest.mark.parametrize(
    ("path", "reason"),
    [
        ("in", None),
        ("in/b", None),
        ("out", "is a symlink that points outside ROOT"),
        ("out/new/file", "is a symlink that points outside ROOT"),
        ("hooks", "is inside `.git`, which is reserved for git"),
        ("pipe", "is not a regular file or folder"),
    ],
)
@pytest.mark.needs("symlinks", "mkfifo")
def test_which_links_and_pipes_it_may_name(path: str, reason: str | None, folder: Path) -> None:
    Path("in").symlink_to("a")
    Path("out").symlink_to("../elsewhere")
    Path("hooks").symlink_to(".git/hooks")
    os.mkfifo("pipe")
    root = str(folder / "repo")
    assert why_outside(path, root) == (reason and reason.replace("ROOT", root))


@pytest.mark.needs("symlinks")
def test_a_link_of_a_repository_is_not_followed_out_of_it(folder: Path) -> None:
    Path("a/out").symlink_to(folder / "elsewhere")
    for path in ("a/out", "a/out/x", "a/out/../elsewhere/x", str(folder / "repo/a/out/x"), "../repo/a/out"):
        with pytest.raises(UsageError, match=r"a symlink that points outside .*/repo;"):
            reject_link_out(path)
    Path("module/up").symlink_to("../a")
    with pytest.raises(UsageError, match=r"^module/up: is a symlink that points outside .*/repo/module;"):
        reject_link_out("module/up")


@pytest.mark.needs("symlinks")
def test_links_inside_and_links_around_a_repository_are_followed(folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """A monorepo with links; a home, or a folder for temporary files, that is a link itself."""
    Path("a/in").symlink_to("../module")
    Path("a/absolute").symlink_to(folder / "moved/repo/module")
    (folder / "moved").symlink_to(folder)
    (folder / "home/projects").symlink_to(folder / "elsewhere")
    for path in (
        "a/in/x",
        "a/absolute/x",
        "../moved/repo/a/in",
        str(folder / "moved/repo/a/in/x"),
        "../moved/elsewhere",
    ):
        reject_link_out(path)
    for here in ("home", "home/own", "."):
        monkeypatch.chdir(folder / here)
        reject_link_out(folder / "home/projects/x")
        reject_link_out(os.path.relpath(folder / "home/projects/x"))


@pytest.mark.needs("symlinks")
def test_whose_a_configuration_is(folder: Path) -> None:
    Path("link.toml").symlink_to(folder / "home/own/archlint.toml")
    (folder / "home/own/link.toml").symlink_to(folder / "repo/archlint.toml")
    repo = str(folder / "repo")
    assert repository_with("archlint.toml", ["."]) == repo
    assert repository_with("link.toml", ["."]) == repo
    assert repository_with("../home/own/link.toml", ["."]) == repo
    assert repository_with("../home/own/archlint.toml", ["."]) is None
    assert repository_with("../plain/archlint.toml", [".", "../plain/a.yaml"]) == str(folder / "plain")
    assert repository_with("../home/own/archlint.toml", [".", "../home"]) is None
