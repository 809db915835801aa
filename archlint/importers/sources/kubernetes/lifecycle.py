"""Drafts how the pods of a workload start and stop: image, command, init containers, preStop hook and rollout."""

from __future__ import annotations

import re
from collections.abc import Sequence

from archlint.importers.drafting import startup
from archlint.importers.drafting.quantities import duration
from archlint.importers.sources.kubernetes.workloads import Workload
from archlint.production.certainty import is_certain
from archlint.production.parts import UNKNOWN_TEXT, Part
from archlint.production.programs import is_proxy
from archlint.production.workloads import GRACE

_DECIDED_BY_ROLLOUT = ("singleton", "scheduling.claims", "deploy.migrations")
_ORDERING_ANNOTATION = re.compile(r"hook|wave|weight|depend|order|change-group")
"""Words in the annotations by which Helm, Argo CD, werf and kapp apply one object before others."""


def state_lifecycle(workload: Workload) -> None:
    """Set a workload's start-up, migrations, image problems, stop delay and default rollout."""
    component = workload.at
    main = workload.main
    variables = {
        name: (text, variable["value"].origin)
        for variable in main["env"].each()
        if (name := variable["name"].text()) and (text := variable["value"].text())
    }
    startup.state_startup(component, _arguments(main["command"], main["args"]), variables)

    if workload.section != "jobs" or component.stated("at"):  # a job without a schedule may have run long ago
        for container in (main, *workload.containers, *workload.pod["initContainers"].each()):
            startup.state_withdrawn_image(component, container["image"].text(), container["image"].origin)
    if workload.section == "jobs":
        return

    if workload.section == "services":
        for init in workload.pod["initContainers"].each():
            if component.stated("deploy.migrations") is None:
                startup.state_migrations(component, startup.commands_of(_arguments(init["command"], init["args"])))

    policy = main["imagePullPolicy"]
    if is_certain(policy) and policy.text() != "Never":
        pulls = policy.text() == "Always"
        startup.state_moving_tag(component, main["image"].text(), main["image"].origin, pulls=pulls)
    _state_stop_delay(workload)
    _state_default_rollout(workload)


def state_unordered_migrations(workloads: Sequence[Workload]) -> None:
    """Set `once-unordered` migrations for a Deployment that starts together with a migration Job of its image.

    Nothing is set if an annotation or an init container may put them in order.
    """
    for job in (workload for workload in workloads if workload.kind == "Job" and workload.image):
        commands = startup.commands_of(_arguments(job.main["command"], job.main["args"]))
        migration = next(filter(startup.migrates, commands), None)
        deployments = [
            workload for workload in workloads if workload.image == job.image and workload.kind == "Deployment"
        ]
        deployments = [
            workload
            for workload in deployments
            if workload.section == "services" and _applied_with(workload) == _applied_with(job)
        ]
        if migration and deployments and not any(map(_may_be_ordered, (job, *deployments))):
            deployments[0].at.state("deploy.migrations", "once-unordered", migration.origin, default=True)


def _applied_with(workload: Workload) -> str:
    """Return the path of the unit that a workload is applied with: its chart, or else its file."""
    # Not its folder: a script may apply the files of a folder one by one.
    return f"/{workload.item.file.name}".partition("/templates/")[0]


def _may_be_ordered(workload: Workload) -> bool:
    """Return whether an annotation, an init container or `suspend` may order the workload's start."""
    annotations = workload.item.part["metadata"]["annotations"]
    if not is_certain(annotations) or any(_ORDERING_ANNOTATION.search(key) for key, _ in annotations.items()):
        return True
    if workload.kind == "Job":
        return bool(workload.item.spec["suspend"])
    return bool(workload.pod["initContainers"])


def _arguments(*lists: Part) -> list[startup.Text]:
    """Return the text and origin of each item of the lists."""
    return [(part.text() or UNKNOWN_TEXT, part.origin) for items in lists for part in items.each()]


def _state_stop_delay(workload: Workload) -> None:
    """Record how long the main container's preStop hook sleeps, whether a proxy stops first, and the default grace."""
    # Only the main container's delay counts: a sidecar may wait for the whole grace period on purpose.
    hook = workload.main.at("lifecycle", "preStop")
    variables = {
        variable["name"].text() or "": variable["value"].text() or "" for variable in workload.main["env"].each()
    }
    hook_words = (
        (startup.fill_sizes(text, variables), origin) for text, origin in _arguments(hook.at("exec", "command"))
    )
    sleep_seconds = hook.at("sleep", "seconds").number() or startup.leading_sleep(hook_words)

    if workload.section == "services":
        for container in workload.pod["containers"].each():
            _state_proxy_stops_first(workload, container, is_awaited=sleep_seconds > 0)
    if 0 < sleep_seconds < startup.LONGEST_WAIT:
        workload.at.state("deploy.stop_delay", duration(sleep_seconds), hook.origin)
    if not workload.pod["terminationGracePeriodSeconds"]:
        startup.state_default_grace(workload.at, GRACE, "Kubernetes")


def _state_proxy_stops_first(workload: Workload, container: Part, *, is_awaited: bool) -> None:
    """Set `deploy.proxy_stops_first` if this container is an nginx that stops before the main container.

    Either its preStop hook stops nginx at once, or it has no hook while the main container sleeps to drain requests
    (`is_awaited`).
    """
    hook = container.at("lifecycle", "preStop")
    if hook:
        commands = startup.commands_of(_arguments(hook.at("exec", "command")))
        if commands and any(commands[0].runs(("nginx", "-s", signal)) for signal in ("quit", "stop")):
            workload.at.state("deploy.proxy_stops_first", True, hook.origin)
        return
    image = container["image"].text() or ""
    is_stock_nginx = is_proxy(image) and "nginx" in image.rpartition("/")[2] and not container["command"]
    if is_awaited and is_stock_nginx and container["ports"]:
        workload.at.state("deploy.proxy_stops_first", True, container.origin)


def has_stop_hook(workload: Workload) -> bool:
    """Return whether the main container has a preStop hook that does more than wait, and so may stop the program."""
    hook = workload.main.at("lifecycle", "preStop")
    return (
        bool(hook) and not hook["sleep"].is_mapping and not startup.only_waits(_arguments(hook.at("exec", "command")))
    )


def state_no_stop_delay(workload: Workload) -> None:
    """Set a stop delay of 0s if no container has a preStop hook.

    It is for pods that a balancer outside the cluster reaches directly: the balancer needs seconds to learn that a pod
    stops.
    """
    if workload.shows_all_containers and not any(
        container.at("lifecycle", "preStop") for container in workload.containers
    ):
        workload.at.state("deploy.stop_delay", "0s", workload.main.origin.noted("no preStop hook"))


def _state_default_rollout(workload: Workload) -> None:
    """Set the default surge and unavailable share of a rolling Deployment, but only where a check depends on them."""
    component = workload.at
    strategy = workload.item.spec["strategy"]
    rolls = workload.kind == "Deployment" and is_certain(strategy) and strategy["type"].text() != "Recreate"
    if rolls and any(map(component.stated, _DECIDED_BY_ROLLOUT)):
        origin = workload.origin.based_on("default of Kubernetes")
        component.state("deploy.max_surge", "25%", origin, default=True)
        if component.stated("deploy.migrations"):  # 25% of a single pod rounds down to 0
            component.state("deploy.max_unavailable", "25%", origin, default=True)
