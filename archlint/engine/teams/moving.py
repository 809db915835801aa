"""Moves a finding in another team's system to a line in the user's files, and says whose it is and whom to ask."""

from __future__ import annotations

from collections.abc import Container, Sequence

from archlint.engine.findings.between_systems import (
    flows_through,
    full_name,
    owner_of,
    subject_of,
    target_in_other_system,
    users_of,
)
from archlint.engine.findings.results import RelatedPlace, ReportedAlternative, ReportedFinding
from archlint.manifest.text.problems import Place
from archlint.phrases import as_sentence, listed, listed_names
from archlint.plugin import WARNING
from archlint.records import replace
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
    own_fix: str = "",
) -> ReportedFinding:
    """Return the finding moved to a place in the user's files, with its former place as a related one.

    `own_fix` is what the user's team can do in any case, such as reverting an edit.
    """
    system = workspace.systems[finding.system]
    subject = subject_of(finding, workspace)
    name = full_name(subject) if subject else system.name
    remark = f"This risk is in system {_with_owner(system, subject)}"
    if subject and (flows := flows_through(subject)):
        remark += f" and affects {_flows_text(flows)}"
    alternatives = _alternatives(finding, workspace, own_files, own_fix)
    return replace(
        finding,
        file=file,
        place=place,
        excerpt=None if file in own_files else "",
        elsewhere=name,
        related=(RelatedPlace(finding.file, finding.place, f"'{name}' is declared here"), *finding.related),
        remarks=(remark, *finding.remarks),
        hint="",
        alternatives=alternatives,
        clears_when=(),
        ignorable_at=(),
        suppressed=None,
    )


def with_other_teams(finding: ReportedFinding, workspace: Workspace, own_files: Container[str]) -> ReportedFinding:
    """Return the team's finding with the other systems that it affects, and whom to ask for a fix in their files."""
    if any(value.file not in own_files for value in finding.advised):
        finding = finding.with_alternatives(_alternatives(finding, workspace, own_files, own_fix="", is_own=True))
    remark = remark_on_other_teams(finding, workspace)
    return replace(finding, remarks=(remark, *finding.remarks)) if remark else finding


def remark_on_other_teams(finding: ReportedFinding, workspace: Workspace) -> str:
    """Return the sentence that names the other systems affected by one of the team's warnings or errors, or ""."""
    subject = subject_of(finding, workspace)
    if not isinstance(subject, Component) or finding.severity < WARNING:
        return ""
    flows = flows_through(subject)
    if (target := target_in_other_system(finding, subject)) is not None:
        affected = f". This affects {_flows_text(flows)}" if flows else ""
        return f"The target is in system {_with_owner(target.system, target)}{affected}"
    users = _users_by_system(subject, flows)
    # A system that the finding names suffers most.
    named = {related.file for related in finding.related}
    systems = sorted(users, key=lambda system: system.document.name not in named)
    parts = [f"{_users_text(users[system])} in {_with_owner(system, users[system][0])}" for system in systems]
    return f"This affects {listed(parts, most=_MAX_NAMED)}" if parts else ""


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
    finding: ReportedFinding, workspace: Workspace, own_files: Container[str], own_fix: str, is_own: bool = False
) -> tuple[ReportedAlternative, ...]:
    """Return the fixes that our team can apply, followed by one request to the other team for the rest.

    `own_fix` goes first, if given. `is_own` means that the finding is in our system.
    """
    alternatives = [ReportedAlternative(own_fix)] if own_fix else []
    for_other_team = []
    for alternative in finding.alternatives:
        # Advice that edits no file is for the team that has the finding.
        can_apply = all(value.file in own_files for value in alternative.values) if alternative.values else is_own
        if can_apply:
            alternatives.append(replace(alternative, text=as_sentence(alternative.text), is_fragment=False))
        else:
            for_other_team.append(alternative)
    if for_other_team or not finding.alternatives:
        request = _request_to_owner(finding, for_other_team, workspace, own_files)
        alternatives.append(
            ReportedAlternative(request, precautions=for_other_team[0].precautions if for_other_team else ())
        )
    # The later ones follow an "Or", so they start in lower case.
    first = replace(alternatives[0], text=as_sentence(alternatives[0].text))
    return first, *(replace(later, text=_lower_first(later.text)) for later in alternatives[1:])


def _request_to_owner(
    finding: ReportedFinding,
    their_fixes: Sequence[ReportedAlternative],
    workspace: Workspace,
    own_files: Container[str],
) -> str:
    """Return the sentence that asks the team whose file must change, with its first alternative."""
    # Ask the system whose file the fix edits, or else the one that has the finding.
    edited_files = [value.file for value in their_fixes[0].values if value.file not in own_files] if their_fixes else []
    edited_systems = (system for system in workspace.systems.values() if system.document.name in edited_files)
    system = next(edited_systems, workspace.systems[finding.system])
    subject = subject_of(finding, workspace) if system.name == finding.system else None
    team = owner_of(system, subject)
    owner = f"the owner ({team})" if team else "the owner"
    advice = as_sentence(their_fixes[0].text) if their_fixes else finding.hint
    start = f"Ask {owner} to change '{system.name}' first"
    return f"{start}: {_lower_first(advice)}" if advice else f"{start}."


def _lower_first(text: str) -> str:
    """Return the text with its first letter in lower case, unless it starts with an acronym such as "TLS"."""
    return text if text[1:2].isupper() else text[:1].lower() + text[1:]
