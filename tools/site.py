"""Write the sources of the manual's site for mkdocs: the pages of docs/, and one page for all that `explain` explains.

`make docs` runs it, builds build/manual/site, and runs it again with `finish`. The site opens from the disk too.
"""

from __future__ import annotations

import re
import shutil
import sys
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

import yaml

from archlint.cli.topics import explain_topic
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.registration import load_registry
from archlint.engine.registry.registry import Registry
from archlint.knowledge.blocks.block import LAYERS
from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.incidents import incidents
from archlint.knowledge.problems.building import problem, problems
from archlint.knowledge.problems.errors import common_errors
from archlint.manifest.models import SECTIONS
from archlint.report.findings.comment_text import code_of, text_of
from archlint.report.pages.explanation import render_explanation
from archlint.report.pages.symptoms import SECTION, explanation_of_symptom

ROOT = Path(__file__).resolve().parents[1]
BUILD = ROOT / "build" / "manual"
INDEX = ROOT / "docs" / "index.md"
FIELDS = ROOT / "docs" / "reference" / "fields"
SHIM = "https://unpkg.com/iframe-worker/shim"
_CODE = re.compile(r"(```.*?```|`[^`\n]*`|\[[^\]\n]*\]\([^)\n]*\))", re.DOTALL)
_CHECK = re.compile(r"\b[A-Z]{3}[0-9]{3}\b")
_LINK = re.compile(r"\[([^\]\[]*)\]\((?!https?:|#)([^)#\s]+)(#[^)\s]*)?\)")


def topics(registry: Registry) -> dict[str, list[str]]:
    """What `explain` has a page for, by the folder of the site."""
    catalogue = Catalogue()
    found = {
        "checks": sorted([*(check.code for check in registry.checks), *MANIFEST_ERRORS]),
        "laws": [law.id for law in catalogue.laws()],
        "technologies": list(catalogue.slugs()),
    }
    found |= {_folder(layer): [block.id for block in catalogue.blocks(layer)] for layer in LAYERS}
    return found | {"problems": [one.id for one in problems()], "incidents": [one.id for one in incidents()]}


def _folder(layer: str) -> str:
    return {"capability": "capabilities"}.get(layer, f"{layer}s")


def write() -> None:
    """Write all pages below `BUILD`."""
    registry = load_registry()
    pages = BUILD / "pages"
    shutil.rmtree(BUILD, ignore_errors=True)
    pages.mkdir(parents=True)
    checks = {check.code for check in registry.checks} | set(MANIFEST_ERRORS)
    for source, name in _guides():
        (pages / name).write_text(_guide(source, checks), encoding="utf-8")
    for picture in _pictures():
        shutil.copy(picture, pages)
    for folder, names in topics(registry).items():
        (pages / folder).mkdir()
        rows = [_page(pages / folder, name, registry, checks) for name in names]
        (pages / folder / "index.md").write_text(_index(folder, rows), encoding="utf-8")
    (pages / "symptoms.md").write_text(_symptoms(pages / "symptoms", registry), encoding="utf-8")
    (BUILD / "mkdocs.yml").write_text(yaml.safe_dump(_settings(pages), sort_keys=False), encoding="utf-8")


def _guides() -> Iterator[tuple[Path, str]]:
    yield ROOT / "README.md", "index.md"
    yield ROOT / "CONTRIBUTING.md", "contributing.md"
    yield ROOT / "CHANGELOG.md", "changelog.md"
    yield INDEX, "contents.md"
    for file in sorted((ROOT / "docs").rglob("*.md")):
        if file != INDEX and file.parent != FIELDS:
            yield file, file.name
    yield from ((FIELDS / f"{key}.md", f"fields-{key}.md") for key in _sections())


def _pictures() -> list[Path]:
    return sorted((ROOT / "docs").glob("*.svg"))


def _menu() -> list[dict[str, list[str]]]:
    """The guides, in the groups and the order of the tables of the index."""
    tables = [block for block in INDEX.read_text(encoding="utf-8").split("\n\n") if block.startswith("|")]
    names = dict(_guides())
    return [
        {table.split("|")[1].strip(): [names[(INDEX.parent / link[2]).resolve()] for link in _LINK.finditer(table)]}
        for table in tables
    ]


def _sections() -> list[str]:
    """Those of a manifest that have a page in `FIELDS`, in the order of the language."""
    return [key for key in SECTIONS if (FIELDS / f"{key}.md").exists()]


def _guide(source: Path, checks: set[str]) -> str:
    """With links that hold where all guides are in one folder; other files of the repository are named, not linked."""
    names = {path.resolve(): name for path, name in _guides()} | {path: path.name for path in _pictures()}

    def link(found: re.Match[str]) -> str:
        target = (source.parent / found[2]).resolve()
        return f"[{found[1]}]({names[target]}{found[3] or ''})" if target in names else found[1]

    return _linked(_LINK.sub(link, source.read_text(encoding="utf-8")), checks, "checks/")


def _linked(text: str, checks: set[str], folder: str) -> str:
    """Codes of checks lead to their pages, outside of code and of other links."""

    def link(found: re.Match[str]) -> str:
        return f"[{found[0]}]({folder}{found[0]}.md)" if found[0] in checks else found[0]

    def link_prose(prose: str) -> str:
        return "\n".join(line if line.startswith("#") else _CHECK.sub(link, line) for line in prose.split("\n"))

    # Every second part is code.
    return "".join(part if index % 2 else link_prose(part) for index, part in enumerate(_CODE.split(text)))


def _page(folder: Path, name: str, registry: Registry, checks: set[str]) -> tuple[str, str, str]:
    """Write the page of a topic; its file, title and summary are for the index."""
    page = explain_topic(name, registry)
    text = _linked(render_explanation(page, "markdown"), checks, "" if folder.name == "checks" else "../checks/")
    (folder / f"{name}.md").write_text(text, encoding="utf-8")
    return f"{name}.md", page.title, page.summary


def _index(folder: str, rows: Iterable[tuple[str, str, str]]) -> str:
    title = folder.replace("-", " ").capitalize()
    lines = (f"| [{text_of(name)}]({file}) | {_cell(summary)} |" for file, name, summary in rows)
    return "\n".join([f"# {title}", "", "| Name | Summary |", "|---|---|", *lines]) + "\n"


def _cell(text: str) -> str:
    return text_of(" ".join(text.split())).replace("|", "\\|")


def _symptoms(folder: Path, registry: Registry) -> str:
    """Write a page for each text that logs have when a limit is reached. The index also has what problems look like."""
    catalogue = Catalogue()
    errors = dict[str, dict[str, tuple[str, str]]]()
    for slug in catalogue.slugs():
        for limit in catalogue.limits(slug):
            if limit.error:
                name = "-".join(re.findall(r"[a-z0-9]+", limit.error.lower()))[:100]
                errors.setdefault(name, {})[f"{slug}/{limit.id}"] = slug, limit.error
    folder.mkdir()
    rows = []
    for name, limits in sorted(errors.items()):
        error = min(text for _, text in limits.values())
        slugs = dict.fromkeys(slug for slug, _ in limits.values())
        (folder / f"{name}.md").write_text("\n\n".join(_symptom(error, limits, catalogue, registry)), encoding="utf-8")
        rows.append(f"| [{code_of(error).replace('|', '/')}](symptoms/{name}.md) | {', '.join(slugs)} |")
    lines = [
        "# Symptoms", "",
        'Look up an error or symptom here, or search from a terminal: `archlint explain "too many connections"`.',
        "", "| Common error | Typical causes |", "|---|---|",
        *(f"| [{code_of(error.text)}]({_file_of(error.topic)}) | {_cell(error.cause)} |" for error in common_errors()),
        "", "| Log message | Technology |", "|---|---|", *rows,
        "", "| Symptom | Problem |", "|---|---|",
        *(f"| {_cell(one.looks)} | [{text_of(one.name)}](problems/{one.id}.md) |" for one in problems()),
    ]  # fmt: skip
    return "\n".join(lines) + "\n"


def _symptom(error: str, limits: Iterable[str], catalogue: Catalogue, registry: Registry) -> Iterator[str]:
    """The paragraphs of its page: what `explain` has for each limit, and what it finds for the text."""
    yield f"# {code_of(error)}"
    for name in limits:
        yield f"## [{text_of(name)}](../technologies/{name.partition('/')[0]}.md)"
        sections = explain_topic(name, registry).sections
        own = {heading: text for heading, text in sections.items() if error in " ".join(text.split())}
        yield from (f"**{heading}**\n\n{text}" for heading, text in (own or sections).items())
    found = explanation_of_symptom(error, catalogue, registry.checks)
    for name in dict.fromkeys(match["name"] for match in (found.item["matches"] if found else ())):
        if "/" not in name:
            page = explain_topic(name, registry)
            yield f"## See also: [{text_of(page.title)}](../{_file_of(name)})"
            yield from (page.summary, page.sections.get(SECTION, ""))


def _file_of(topic: str) -> str:
    """Return the path of the page about a check, a problem or a technology."""
    if _CHECK.fullmatch(topic):
        return f"checks/{topic}.md"
    return f"problems/{topic}.md" if problem(topic) else f"technologies/{topic}.md"


def _settings(pages: Path) -> dict[str, Any]:
    reference: list[Any] = [{"Fields": [f"fields-{key}.md" for key in _sections()]}, "symptoms.md"]
    reference += [
        {path.name.replace("-", " ").capitalize(): f"{path.name}/index.md"}
        for path in sorted(pages.iterdir())
        if (path / "index.md").exists()
    ]
    return {
        "site_name": "archlint",
        "docs_dir": "pages",
        "site_dir": "site",
        "use_directory_urls": False,
        "theme": {
            "name": "material",
            "font": False,
            "features": ["navigation.instant", "navigation.sections", "content.code.copy", "search.suggest"],
            "palette": [
                {"media": "(prefers-color-scheme: light)", "scheme": "default", "primary": "white"},
                {"media": "(prefers-color-scheme: dark)", "scheme": "slate", "primary": "black"},
            ],
        },
        "plugins": ["search", "offline"],
        "markdown_extensions": ["tables", "toc", "pymdownx.superfences", "pymdownx.highlight"],
        "nav": [{"archlint": "index.md"}, "contents.md", *_menu(), {"Catalogue": reference}],
        "not_in_nav": "*/*.md",
        "validation": {"links": {"not_found": "warn", "anchors": "warn"}},
    }


def finish() -> None:
    """The generator's pages load one script from the network, which the search needs on the disk: give them ours."""
    site = BUILD / "site"
    shutil.copy(Path(__file__).with_name("worker.js"), site / "assets" / "worker.js")
    for page in site.rglob("*.html"):
        text = page.read_text(encoding="utf-8")
        up = "../" * (len(page.relative_to(site).parts) - 1)
        page.write_text(text.replace(SHIM, f"{up}assets/worker.js"), encoding="utf-8")


if __name__ == "__main__":
    (finish if sys.argv[1:] == ["finish"] else write)()
