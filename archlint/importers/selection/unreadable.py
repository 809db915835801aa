"""Records deployments that archlint sees but cannot read, with advice for each."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator

from archlint.files.inventory import Entry
from archlint.importers.selection.compose import names_a_part
from archlint.importers.selection.environments import read_path, words_of
from archlint.importers.selection.evidence import UnreadDeployment
from archlint.importers.selection.folder import shell_globs_to_regex, with_name
from archlint.importers.selection.forms import DeploymentForm, unread_forms
from archlint.importers.selection.gaps import Gap
from archlint.importers.selection.repository import Repository
from archlint.knowledge.words import word_set

_BY_HAND = "describe it in a manifest (see `archlint explain manifest`)"
_NO_READER = "archlint doesn't support this format"
_EXACT_NAMES = {
    name.lower(): (name, sign)
    for names, sign in (
        ("Chart.yaml", r"(?m)^apiVersion: [\"']?v[12]\b[\s\S]*^version:"),
        ("values.yaml", ":"),
        ("kustomization.yaml kustomization.yml", r"(?m)^(?:resources|bases|components):"),
        ("helmfile.yaml", r"(?m)^releases:"),
        ("serverless.yml serverless.yaml", r"(?m)^provider:"),
        ("terragrunt.hcl", "terraform|include"),
        ("fly.toml", r"(?m)^app ?="),
    )
    for name in names.split()
}
"""File names that tools look for, each with a pattern for the content of such a file."""
_EXACT_ENDINGS = {
    **dict.fromkeys((".yaml", ".yml"), r"(?m)^(?:apiVersion|services|Resources):"),
    **dict.fromkeys((".tf", ".tfvars"), "="),
}
_IN_ANY_CASE = r"(?is:.*\.(?:ya?ml|tf|tfvars|hcl|toml)$)"
"""Matches all files of the two tables above, in any letter case."""
_GENERATED_SUFFIXES = (".template.json", ".tf.json", ".yaml")
_SUBMODULE = re.compile(r"^[ \t]*(path|url)[ \t]*=[ \t]*([^\r\n]*)", re.MULTILINE)
_DEPLOYMENT_WORDS = word_set("submodule that deploys")
_WORKLOAD_WORDS = word_set("file of a workload")
_SECRET_WORDS = word_set("file of secrets")
_SOPS_OBJECT = re.compile(r"^kind: ENC\[", re.MULTILINE)


def has_reader(entry: Entry) -> bool:
    """Return whether an unread entry is in a format that archlint reads, so that only its content is missing."""
    return entry.form not in ("deployment", "custom resource") and entry.form not in unread_forms()


def unread_deployments(repository: Repository) -> Iterator[UnreadDeployment]:
    """Yield the scope of each unread deployment: it sets up machines, deploys one folder, or may deploy anything."""
    for entry in repository.inventory.of("unread"):
        form = unread_forms().get(entry.form)
        path = repository.path_of_entry(entry)
        if form and form.scope == "machines":
            yield UnreadDeployment(sets_up_machines=True)
        elif form and form.scope == "folder" and path is not None:
            folder = form.project_folder(path)
            # `services/cart` limits it to that part of the system, but a folder such as `deploy` does not.
            yield UnreadDeployment(only_folder=folder if names_a_part(repository.searched(folder)) else "")
        else:
            yield UnreadDeployment()


def has_main_deployment(repository: Repository) -> bool:
    """Return whether a deployment is recorded, other than an unread site or function in a subfolder."""
    if repository.inventory.of("deploys"):
        return True
    return any(not deployment.only_folder for deployment in unread_deployments(repository))


def record_unreadable(repository: Repository) -> None:
    """Record the deployments that cannot be read, one entry for each outermost folder.

    Call this after the expanders have claimed their files.
    """
    _record_submodules(repository)
    _record_encrypted(repository)
    _record_links(repository)
    _record_letter_case(repository)
    forms = unread_forms().values()
    # One search for all: most repositories have none of these files.
    strong_matches = repository.named(*(name for form in forms if not form.weak for name in form.names.split()))
    for form in forms:
        # A weak form's files also serve other tools, so they only count if nothing else deploys.
        if form.weak and has_main_deployment(repository):
            continue
        names = tuple(form.names.split())
        matches = repository.named(*names) if form.weak else with_name(strong_matches, shell_globs_to_regex(names))
        folders: list[str] = []
        for folder in sorted({posixpath.dirname(path) for path in matches if _is_file_of_form(form, path, repository)}):
            is_nested = any(not outer or folder.startswith(f"{outer}/") for outer in folders)
            # If the tool generates output, a nested project has its own, and is recorded separately.
            if form.output or not is_nested:
                folders.append(folder)
        for folder in repository.select(folders, form.name):
            _record_form(repository, form, folder)


def _record_form(repository: Repository, form: DeploymentForm, folder: str) -> None:
    """Record a folder in an unsupported format, so that the gate notices edits to its files.

    Also list it as unread, unless it has generated output that archlint can read instead.
    """
    output_files = repository.below(posixpath.join(folder, form.output)) if form.output else ()
    advice = form.advice or _BY_HAND
    if any(path.endswith(_GENERATED_SUFFIXES) for path in output_files):
        reason = f"git shows no change to its generated output in {form.output}"
    else:
        reason = f"archlint can't read this {form.name}"
        entry_for_reports = Gap(folder, form.name, form.reason or _NO_READER, advice, fed_by=frozenset())
        repository.skip(entry_for_reports)
    inputs_for_gate = Gap(folder, form="", reason=reason, advice=advice, file_form=form.name)
    repository.skip(inputs_for_gate)


def record_pipeline(repository: Repository) -> None:
    """Record a deploying pipeline as unread if no file deploys, since production is then described elsewhere."""
    if not has_main_deployment(repository) and (deployment := repository.pipelines.deployment()):
        path, command = deployment
        advice = "run archlint in the repository that has the deployment files, or export them"
        repository.skip(Gap(path, "deployment", f"it runs `{command}`", advice))


def _record_submodules(repository: Repository) -> None:
    """Record the submodules that are not checked out and are named for deployment."""
    file = repository.file(".gitmodules") if repository.is_file(".gitmodules") else None
    folders = []
    if file:
        for section in file.text.split("[submodule"):
            entry = {key: value.strip() for key, value in _SUBMODULE.findall(section)}
            folder = repository.resolve("", entry.get("path", ""))
            if not folder:
                continue
            remote_name = entry.get("url", "").rpartition("/")[2]
            is_named_for_deployment = not _DEPLOYMENT_WORDS.isdisjoint(words_of(f"{folder} {remote_name}"))
            is_searched = f"{folder}/".startswith(f"{repository.folder}/".lstrip("/"))
            if is_searched and is_named_for_deployment and not any(repository.below(folder)):
                folders.append(folder)
    for folder in repository.select(folders, "git submodule"):
        repository.skip(Gap(folder, "git submodule", "it is not checked out", "run `git submodule update --init`"))


def _record_links(repository: Repository) -> None:
    """Record the links that are not followed, if their paths are named for deployment or for an environment."""
    links = []
    for path in filter(repository.holds, repository.unfollowed):
        name = repository.name_of(path)
        label = read_path(name).label
        may_deploy = not _DEPLOYMENT_WORDS.isdisjoint(words_of(name)) or (label is not None and label.is_certain)
        if may_deploy and not repository.is_claimed(path):
            links.append(path)
    for path in repository.select(links, "linked folder"):
        repository.skip(Gap(path, "linked folder", repository.unfollowed[path]))


def _record_letter_case(repository: Repository) -> None:
    """Record deployment files whose names are in the wrong case. Tools find them on Windows and macOS, not on Linux."""
    correct_names: dict[str, str] = {}
    for path in repository.matching(_IN_ANY_CASE):
        name = posixpath.basename(path)
        stem, ending = posixpath.splitext(name)
        correct_name, content_pattern = _EXACT_NAMES.get(name.lower()) or (
            stem + ending.lower(),
            _EXACT_ENDINGS.get(ending.lower()),
        )
        if correct_name == name or not content_pattern:
            continue
        if repository.is_file(posixpath.join(posixpath.dirname(path), correct_name)):
            continue
        file = repository.file(path)
        if correct_name == "values.yaml" and not repository.is_file(path.removesuffix(name) + "Chart.yaml"):
            continue
        if file and re.search(content_pattern, file.text):
            correct_names[path] = correct_name
    for path in repository.select(correct_names, "misspelt file"):
        repository.skip(
            Gap(path, "misspelt file", "its name has the wrong capitalisation", f"rename it to {correct_names[path]}")
        )


def _record_encrypted(repository: Repository) -> None:
    """Record encrypted files, and record as unread those that seem to hold a workload.

    Most hold only secrets. A workload shows in the file's name, or in the keys that SOPS leaves readable.
    """
    paths = []
    for path in repository.named("*.yaml", "*.yml"):
        if repository.is_claimed(path):
            continue
        file = repository.file(path)
        words = words_of(posixpath.basename(path))
        if file is not None and "ENC[" in file.text and _SOPS_OBJECT.search(file.text):
            repository.encrypted(path)
            if "\nspec:" in file.text:
                paths.append(path)
        elif file is None and not _WORKLOAD_WORDS.isdisjoint(words) and _SECRET_WORDS.isdisjoint(words):
            # If the whole file is encrypted, as by git-crypt, the failed attempt to open it has recorded that.
            is_encrypted = any(entry.path == repository.shown(path) for entry in repository.inventory.of("encrypted"))
            if is_encrypted:
                paths.append(path)
    for path in repository.select(paths, "encrypted manifest"):
        repository.skip(Gap(path, "encrypted manifest", "it is encrypted", "decrypt it, then check again"))


def _is_file_of_form(form: DeploymentForm, path: str, repository: Repository) -> bool:
    """Return whether an unclaimed file has the path and the content of a form."""
    path_pattern = form.within
    content_pattern = form.holds
    if repository.is_claimed(path) or not re.search(path_pattern, path):
        return False
    if not content_pattern:
        return True
    file = repository.file(path)
    return file is not None and re.search(content_pattern, file.text) is not None
