"""Translates the values of the generic chart `app-template` and its library to the keys that most charts use.

Source: https://github.com/bjw-s-labs/helm-charts/blob/main/charts/library/common/values.yaml
"""

from __future__ import annotations

from archlint.importers.expanders.helm.values import is_off, stated
from archlint.importers.reading.expanded import placed
from archlint.production.parts import Part


def controllers_of(values: Part) -> dict[str, Part]:
    """Return each enabled entry of `controllers` in app-template values, converted to `replicas`, `image` and so on.

    The values of other charts give an empty result.
    """
    controllers = {
        key: controller
        for key, controller in stated(values, "controllers").items()
        if stated(controller, "containers").is_mapping and not is_off(controller)
    }
    return {
        key: _controller_section(controller, values, is_first=index == 0)
        for index, (key, controller) in enumerate(controllers.items())
    }


def _controller_section(controller: Part, values: Part, *, is_first: bool) -> Part:
    """Return one controller's values under the usual keys, such as `replicas`. The first one gets the ingress."""
    containers = controller["containers"]
    main = stated(containers, "app", "main") or next(containers.values(), containers)
    cron = stated(controller, "cronjob")
    strategy = stated(controller, "strategy")
    entries = {
        "kind": stated(controller, "type"),
        "replicas": stated(controller, "replicas"),
        "strategy": placed({"type": strategy} if strategy else None, strategy.origin),
        "schedule": stated(cron, "schedule"),
        "concurrencyPolicy": stated(cron, "concurrencyPolicy"),
        "image": stated(main, "image"),
        "env": stated(main, "env"),
        "resources": stated(main, "resources") if len(containers.value) == 1 else main.with_value(None),
        "ingress": placed({"hosts": _ingress_hosts(values)} if is_first else None, values.origin),
    }
    for kind, probe in stated(main, "probes").items():
        entries[f"{kind}Probe"] = stated(probe, "spec") if stated(probe, "spec") and not is_off(probe) else probe
    return controller.with_value(placed({key: part for key, part in entries.items() if part}, controller.origin).value)


def _ingress_hosts(values: Part) -> list[Part]:
    """Return the hosts of all enabled ingresses and routes."""
    entries = (*stated(values, "ingress").values(), *stated(values, "route").values())
    return [host for entry in entries if not is_off(entry) for host in stated(entry, "hosts", "hostnames").each()]
