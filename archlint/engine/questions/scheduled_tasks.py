"""Decides which services are asked whether they run scheduled tasks, and which of them show a sign of it."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from archlint.analysis.technology import behaves, known_technology, technology_of
from archlint.common.name_words import words_of_name
from archlint.knowledge.words import word_list, word_set
from archlint.system.elements import Element, Service
lazy from archlint.engine.live.joining import JoinedManifest
lazy from archlint.importers.drafting.technologies import is_known_tool
lazy from archlint.production.programs import Program

_CRON_EXPRESSION = re.compile(r"(?=.*\*)[\d*?/,-]+(?: [\w*?/,#-]+){4,5}|@(?:hourly|daily|weekly|monthly|every .+)")
_MAX_LENGTH = 2_000


def likely_schedulers(elements: Iterable[Element], draft: JoinedManifest | None) -> tuple[set[Service], bool]:
    """Return the applications with a sign of scheduled tasks and True, or else all applications and False."""
    services = (element for element in elements if isinstance(element, Service))
    applications = {service for service in services if _is_application(service, draft)}
    with_sign = {service for service in applications if _has_sign_of_tasks(service, draft)}
    return with_sign or applications, bool(with_sign)


def _is_application(service: Service, draft: JoinedManifest | None) -> bool:
    """Return whether a service keeps running the team's own code, unlike a function, a proxy or another product."""
    technology = known_technology(service)
    if technology is not None and technology.kinds[0] in ("network", "broker", "cache", "datastore"):
        return False
    if behaves(service, "runs-requests-apart"):
        return False
    programs = draft.programs_of(service.name) if draft else []
    if not draft or not programs:
        return not _is_product(technology_of(service) or service.name)
    if programs[0].component in draft.production.built_here:
        return True
    return not _is_product(programs[0].image) and not is_known_tool(service.name, programs[0].image)


def _is_product(technology_or_image: str) -> bool:
    name = technology_or_image.partition("@")[0].rpartition("/")[2].partition(":")[0]
    return name in word_list("packaged product") or name in word_list("tool of a platform")


def _has_sign_of_tasks(service: Service, draft: JoinedManifest | None) -> bool:
    """Return whether a service has a timer, or its name, command, variables or libraries suggest scheduled tasks."""
    if any(call.trigger == "timer" for call in service.calls):
        return True
    texts = [service.name, service.spec.description or ""]
    if draft:
        programs = draft.programs_of(service.name)
        if any(program.component in draft.production.with_scheduler_code for program in programs):
            return True
        texts += (text for program in programs for text in _texts_of(program))
    return any(_suggests_schedule(text[:_MAX_LENGTH]) for text in texts)


def _texts_of(program: Program) -> Iterator[str]:
    """Yield the words of a program's command, and the names and values of its variables."""
    yield from (word.text for word in (*(program.entrypoint or ()), *(program.command or ())))
    for name, value in program.environment.variables.items():
        is_address = "://" in value.text or name.upper().endswith(("_HOST", "_ADDR", "_ADDRESS"))
        # The address of a scheduler is no sign, nor is a switch that turns one off.
        if not is_address and value.text.lower() not in ("false", "off", "no", "0"):
            yield from (name, value.text)


def _suggests_schedule(text: str) -> bool:
    words = words_of_name(text, digits="drop")
    return not word_set("sign of scheduled tasks").isdisjoint(words) or bool(_CRON_EXPRESSION.fullmatch(text))
