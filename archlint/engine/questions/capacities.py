"""Works out the capacity that a component needs for its load, in the unit of the field that is asked for."""

from __future__ import annotations

import math

from archlint.analysis.load.instances import most_runs
from archlint.analysis.load.partitions.hot_keys import is_cached
from archlint.analysis.timing.usual_times import usual_time
from archlint.engine.questions.examples import Stake
from archlint.engine.questions.wording import work_at
from archlint.plugin import show
from archlint.system.elements import Component, Path, Service, System
lazy from archlint.analysis.analyses import Analyses


def needed_capacity(system: System, path: Path, analyses: Analyses) -> Stake | None:
    """Return the minimum value of a `capacity` field that serves the peak, or None if that can't be computed."""
    component = system.components.get(str(path[1])) if path[2:3] == ("capacity",) else None
    if component is None:
        return None
    if path[-1] in ("reads", "writes"):
        return _needed_by_store(component, str(path[-1]), analyses)
    if isinstance(component, Service) and path[-1] in ("per_replica", "concurrency"):
        return _needed_by_instance(component, path, analyses)
    return None


def _needed_by_store(store: Component, access: str, analyses: Analyses) -> Stake | None:
    rate = analyses.load.access_at_least(store, access)
    if rate < 1:
        return None
    sentence = f"Below {_rate_text(rate)}, {access} queue up or fail at peak."
    if access == "reads" and is_cached(store):
        sentence += " With a cold cache, it receives far more reads."
    return Stake(sentence, least=rate)


def _needed_by_instance(service: Service, path: Path, analyses: Analyses) -> Stake | None:
    """Return the rate or concurrency that each instance needs at peak, when the service is fully scaled out."""
    rate = analyses.load.at_least(service)
    instances = most_runs(service)
    if not instances or rate < instances:  # under 1/s for each instance isn't worth a threshold
        return None
    work = work_at(service.system, path)
    harm = f"{work}s pile up at peak"
    shared = f"{show(instances)} instances share" if instances > 1 else "its only instance receives"
    load = f"{shared} a load of {_rate_text(rate)}"
    if path[-1] == "per_replica":
        return Stake(f"Below {_rate_text(rate / instances)}, {harm}, because {load}.", least=rate / instances)
    seconds = usual_time(service) or 0.0
    concurrency = math.ceil(rate * seconds / instances)  # Little's law
    if concurrency <= 1:
        return None
    time = f"{show(seconds, 's')} per {work}"
    return Stake(f"Below {show(concurrency)}, {harm}, because {load} at {time}.", least=concurrency)


def _rate_text(rate: float) -> str:
    return f"{show(math.ceil(rate))}/s"
