"""Imports Threagile models, in YAML or in the tool's JSON output."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from archlint.importers.drafting.draft import INSTANCES, Draft, Section
from archlint.importers.drafting.elements import Elements
from archlint.importers.drafting.importer import Importer
from archlint.importers.drafting.names import slug
from archlint.importers.drafting.sources import Sources
from archlint.importers.drafting.technologies import of_words
from archlint.production.parts import Part, SourceFile

_TIERS = frozendict(
    {
        "mission-critical": "critical",
        "critical": "critical",
        "important": "important",
        "operational": "best-effort",
        "archive": "best-effort",
    }
)
_TECHNOLOGIES: Mapping[Section, str] = {
    "brokers": "message-queue mq stream-processing",
    "services": "event-listener",
    "datastores": "database db file-server file-storage block-storage san data-lake search-index local-file-system "
    "local-storage identity-store-database identity-store identity-store-ldap",
    "networks": "load-balancer lb reverse-proxy gateway waf web-application-firewall",
    "clients": "browser web-browser desktop desktop-system mobile-app client-system client devops-client "
    "iot-device iot",
}
"""The technologies of each section, with their aliases. Source: Threagile's technologies.yaml."""
_BY_TECHNOLOGY = {name: section for section, names in _TECHNOLOGIES.items() for name in names.split()}
_MONITORING = ("monitoring", "siem")


def recognises(file: SourceFile) -> bool:
    return any(part["technical_assets"].is_mapping and part["threagile_version"] for part in file.documents)


def draft_from(sources: Sources, draft: Draft) -> None:
    for file in sources.files:
        for model in file.documents:
            if model["technical_assets"].is_mapping:
                _draft_model(model, draft)


def _draft_model(model: Part, draft: Draft) -> None:
    elements = Elements(draft)
    draft.top.state("system.name", slug(model["title"].text() or "") or None, model["title"].origin)
    criticality = model["business_criticality"]
    draft.top.state("system.tier", _TIERS.get(criticality.text() or ""), criticality.origin)
    for key, asset in model["technical_assets"].items():
        _draft_asset(key, asset, elements)
    assets = {asset["id"].text() or key: asset for key, asset in model["technical_assets"].items()}
    for id, asset in assets.items():
        for link in _communication_links(asset):
            read_only = link["readonly"].flag()
            target = link.first("target", "target_id").text() or ""
            if target not in assets:
                draft.note("ignored a link to an asset that isn't defined in this file", link.origin)
                continue
            is_monitoring = any(_technology_name(end) in _MONITORING for end in (asset, assets[target]))
            elements.relate(
                id,
                target,
                link.origin,
                description=link["description"].text(),
                access={True: "read", False: "write", None: None}[read_only],
                protocol=link["protocol"].text(),
                phase="deploy" if link["usage"].text() == "devops" else None,
                required=False if is_monitoring else None,
            )
    elements.state_calls()
    if model["includes"].value:
        draft.note("skipped the files listed under `includes`", model["includes"].origin, kind="unread-location")
    for key, runtime in model["shared_runtimes"].items():
        _state_shared_runtime(runtime["id"].text() or key, runtime, elements)


def _draft_asset(key: str, asset: Part, elements: Elements) -> None:
    id = asset["id"].text() or key
    title = asset["title"].text() or key
    section = _section_of_asset(asset)
    component = elements.add(id, section, title, asset.origin, within=id)
    component.state("description", asset["description"].text(), asset["description"].origin)
    component.state("owner", asset["owner"].text(), asset["owner"].origin)
    component.state("tier", _TIERS.get(asset["availability"].text() or ""), asset["availability"].origin)
    kind = of_words(" ".join([title, *(tag.text() or "" for tag in asset["tags"].each())]))
    if kind is not None and kind.section == section:
        component.state("technology", kind.technology, asset["tags"].origin)
    is_counted = section not in ("clients", "externals") and asset["machine"].text() != "serverless"
    if asset["redundant"].flag() is False and is_counted:
        component.state(INSTANCES, 1, asset["redundant"].origin.noted("not redundant"))


def _technology_name(asset: Part) -> str:
    first = asset["technologies"][0]
    return (asset["technology"].text() or first.first("Name", "name").text() or first.text() or "").lower()


def _section_of_asset(asset: Part) -> Section:
    technology = _technology_name(asset)
    kind = asset["type"].text()
    if asset["used_as_client_by_human"].flag():
        return "clients"
    if kind == "datastore":
        section = _BY_TECHNOLOGY.get(technology, "datastores")
        return section if section in ("brokers", "datastores") else "datastores"
    if technology in _BY_TECHNOLOGY:
        return _BY_TECHNOLOGY[technology]
    return "externals" if kind == "external-entity" else "services"


def _communication_links(asset: Part) -> Iterator[Part]:
    links = asset["communication_links"]
    yield from links.each()
    yield from links.values()


def _state_shared_runtime(id: str, runtime: Part, elements: Elements) -> None:
    """Put the assets that share a runtime into one failure domain."""
    for asset in runtime["technical_assets_running"].each():
        component = elements.find(asset.text())
        if component is not None:
            component.entry("domains", "runtime", slug(id), asset.origin)


IMPORTER = Importer(
    title="a Threagile model",
    recognises=recognises,
    draft_from=draft_from,
)
