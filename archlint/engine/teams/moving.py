"""Moves a finding in another team's system to a line in the user's files, and says whose it is and whom to ask."""

from __future__ import annotations

from collections.abc import Container, Sequence

from msgspec.structs import replace

from archlint.common.phrases import as_sentence, listed, listed_names
from archlint.engine.findings.between_systems import (
    flows_through,
    full_name,
    owner_of,
    subject_of,
    target_in_other_system,
    users_of,
)
from archlint.engine.findings.results import (
    FindingRemark,
    RelatedPlace,
    ReportedAlternative,
    ReportedFinding,
    with_first_remarks,
)
from archlint.manifest.text.problems import Place
from archlint.plugin import WARNING
from archlint.system.elements import Component, Element, Flow, System
from archlint.system.naming import name_flows
from archlint.system.workspace import Workspace

_MAX_NAMED = 4


def is_their_own_matter(finding: ReportedFinding) -> bool:
    """Return whether a finding in another system is that team's concern alone, because no caller can cause it.

    That holds for remarks on its manifest, and for what it does to keep its data, such as a backup.
    """
    is_remark_on_manifest = finding.unproven or not finding.harm
    if is_remark_on_manifest:
        return True
    is_about_load = finding.exposure is not None
    is_about_outage = bool(finding.lost)
    return finding.loses_store and not is_about_load and not is_about_outage


def moved(
    finding: ReportedFinding,
    file: str,
    place: Place,
    workspace: Workspace,
    own_files: Container[str],
    own_fix: ReportedAlternative | None = None,
) -> ReportedFinding:
    """Return the finding moved to a place in the user's files, with its former place as a related one.

    `own_fix` is what the user's team can do in any case, such as reverting an edit.
    """
    system = workspace.systems[finding.system]
    subject = subject_of(finding, workspace)
    name = full_name(subject) if subject else system.name
    owned_system = _with_owner(system, subject)
    remark = f"This risk is in system {owned_system}"
    flows = flows_through(subject) if subject else []
    if flows:
        remark += f" and affects {_flows_text(flows)}"
    affected = FindingRemark(remark, is_detail=True, systems=(owned_system,), flows=tuple(map(full_name, flows)))
    alternatives = _alternatives(finding, workspace, own_files, own_fix)
    return replace(
        finding,
        file=file,
        place=place,
        excerpt=None if file in own_files else "",
        elsewhere=name,
        related=(RelatedPlace(finding.file, finding.place, f"'{name}' is declared here"), *finding.related),
        remark_records=(affected, *finding.remark_records),
        hint="",
        alternatives=alternatives,
        clears_when=(),
        ignorable_at=(),
        suppressed=None,
    )


def with_other_teams(finding: ReportedFinding, workspace: Workspace, own_files: Container[str]) -> ReportedFinding:
    """Return the team's finding with the other systems that it affects, and whom to ask for a fix in their files."""
    if any(file not in own_files for alternative in finding.alternatives for file in alternative.edited_files):
        finding = finding.with_alternatives(_alternatives(finding, workspace, own_files, own_fix=None, is_own=True))
    remark = remark_on_other_teams(finding, workspace)
    return with_first_remarks(finding, remark) if remark else finding


def remark_on_other_teams(finding: ReportedFinding, workspace: Workspace) -> FindingRemark | None:
    """Return the remark that names the other systems affected by one of the team's warnings or errors, if any."""
    subject = subject_of(finding, workspace)
    if not isinstance(subject, Component) or finding.severity < WARNING:
        return None
    flows = flows_through(subject)
    if (target := target_in_other_system(finding, subject)) is not None:
        affected = f". This affects {_flows_text(flows)}" if flows else ""
        return FindingRemark(f"The target is in system {_with_owner(target.system, target)}{affected}", is_detail=True)
    users = _users_by_system(subject, flows)
    # A system that the finding names suffers most.
    named = {related.file for related in finding.related}
    systems = sorted(users, key=lambda system: system.document.name not in named)
    if not systems:
        return None
    owned_systems = {system: _with_owner(system, users[system][0]) for system in systems}
    parts = [f"{_users_text(users[system])} in {text}" for system, text in owned_systems.items()]
    text = f"This affects {listed(parts, most=_MAX_NAMED)}"
    their_flows = tuple(full_name(flow) for flow in flows if flow.system is not subject.system)
    return FindingRemark(text, is_detail=True, systems=tuple(owned_systems.values()), flows=their_flows)


def _users_by_system(subject: Component, flows: Sequence[Flow]) -> dict[System, list[Element]]:
    """Return for each other system its flows through the subject, or else its components that use the subject."""
    other_flows = [flow for flow in flows if flow.system is not subject.system]
    systems_with_flows = {flow.system for flow in other_flows}
    components = [user for user in users_of(subject) if user.system not in systems_with_flows]
    users: dict[System, list[Element]] = {}
    for element in (*other_flows, *components):
        users.setdefault(element.system, []).append(element)
    return users


def _with_owner(system: System, element: Element | None) -> str:
    owner = owner_of(system, element)
    return f"'{system.name}' (owner: {owner or 'not set'})"


def _flows_text(flows: Sequence[Element]) -> str:
    return name_flows(list(map(full_name, flows)), _MAX_NAMED)


def _users_text(elements: Sequence[Element]) -> str:
    if isinstance(elements[0], Flow):
        return _flows_text(elements)
    return listed_names(map(full_name, elements), most=_MAX_NAMED)


def _alternatives(
    finding: ReportedFinding,
    workspace: Workspace,
    own_files: Container[str],
    own_fix: ReportedAlternative | None,
    is_own: bool = False,
) -> tuple[ReportedAlternative, ...]:
    """Return the fixes that our team can apply or start, followed by one request to the other team for the rest.

    `own_fix` goes first, if given. `is_own` means that the finding is in our system.
    """
    alternatives = [own_fix] if own_fix else []
    for_other_team = []
    for alternative in finding.alternatives:
        files = alternative.edited_files
        # Advice that edits no file is for the team that has the finding.
        has_own_part = any(file in own_files for file in files) if files else is_own
        if has_own_part:
            alternatives.append(_own_part(alternative, finding, workspace, own_files))
        else:
            for_other_team.append(alternative)
    if for_other_team or not finding.alternatives:
        alternatives.append(_request_to_owner(finding, for_other_team, workspace))
    # The later ones follow an "Or", so they start in lower case.
    first = replace(alternatives[0], text=as_sentence(alternatives[0].text))
    return first, *(replace(later, text=_lower_first(later.text)) for later in alternatives[1:])


def _own_part(
    fix: ReportedAlternative, finding: ReportedFinding, workspace: Workspace, own_files: Container[str]
) -> ReportedAlternative:
    """Return a fix that edits our files. If it also edits another team's, it says whom to ask for that part."""
    fix = replace(fix, text=as_sentence(fix.text), is_fragment=False)
    their_files = [file for file in fix.edited_files if file not in own_files]
    if not their_files:
        return fix
    system, owner = _system_and_owner(finding, their_files, workspace)
    own_values = tuple(value for value in fix.values if value.file in own_files)
    text = f"{fix.text} Ask {owner} for the change in '{system.name}'."
    return replace(fix, text=text, values=own_values, is_manual=True)


def _request_to_owner(
    finding: ReportedFinding, their_fixes: Sequence[ReportedAlternative], workspace: Workspace
) -> ReportedAlternative:
    """Return the fix that asks the team whose file must change, with its first alternative."""
    fix = their_fixes[0] if their_fixes else ReportedAlternative(finding.hint)
    system, owner = _system_and_owner(finding, fix.edited_files, workspace)
    advice = as_sentence(fix.text) if their_fixes else fix.text
    start = f"Ask {owner} to change '{system.name}' first"
    text = f"{start}: {_lower_first(advice)}" if advice else f"{start}."
    return ReportedAlternative(text, precautions=fix.precautions)


def _system_and_owner(finding: ReportedFinding, files: Container[str], workspace: Workspace) -> tuple[System, str]:
    """Return the system with one of these manifests, or else the one that has the finding, and whom to ask there."""
    edited_systems = (system for system in workspace.systems.values() if system.document.name in files)
    system = next(edited_systems, workspace.systems[finding.system])
    subject = subject_of(finding, workspace) if system.name == finding.system else None
    team = owner_of(system, subject)
    return system, f"the owner ({team})" if team else "the owner"


def _lower_first(text: str) -> str:
    """Return the text with its first letter in lower case, unless it starts with an acronym such as "TLS"."""
    return text if text[1:2].isupper() else text[:1].lower() + text[1:]
