"""All commands agree with loads that are known by construction.

- Each usage, maximum load, catch-up time and failover time is present and correct.
- Each command that covers a scenario reports what is overloaded in it, and `slo` doesn't say that the SLO is met.
- No command reports an overload of something that fits, and no command crashes.

Expected values come from docs/reference, arithmetic and simulation. Never compute them with archlint's code.
"""

from functools import partial

import pytest

from tests.support.known_loads import comparisons
from tests.support.known_loads.families import FAMILIES, VARIANTS, generate
from tests.support.known_loads.resources import FITS, HEALTHY, INSTANCE_LOST, ZONE_LOST

CASES = [
    pytest.param(family, variant, marks=pytest.mark.tier("all" if variant else "ci"))
    for family in FAMILIES
    for variant in range(len(VARIANTS))
]


def commands(system):
    """Yield each command to run, with the comparison for its output."""
    for multiple in (1, system.multiple_across_limit()):
        scale = f" --scale-load={multiple}x" if multiple != 1 else ""
        yield f"check{scale}", partial(comparisons.compare_check, multiple=multiple)
        yield f"slo{scale}", partial(comparisons.compare_slo, multiple=multiple)
        yield f"headroom --to=50x{scale}", partial(comparisons.compare_headroom, scenario=HEALTHY, multiple=multiple)
    yield "headroom --to=50x --after=zone-loss", partial(comparisons.compare_headroom, scenario=ZONE_LOST)
    yield "graph", comparisons.compare_graph
    bottleneck = system.bottleneck
    if bottleneck.behind_queue:
        yield "impact --down=worker", comparisons.compare_catch_up
    if bottleneck.peak(HEALTHY) <= FITS:  # `impact` reports only the overloads that a loss causes
        yield "impact --zone=a", partial(comparisons.compare_impact, scenario=ZONE_LOST)
        if INSTANCE_LOST in bottleneck.used:
            yield f"impact --down={bottleneck.loses}:1", partial(comparisons.compare_impact, scenario=INSTANCE_LOST)


@pytest.mark.parametrize(("family", "variant"), CASES)
def test_commands_agree_with_known_loads(ask, family, variant):
    system = generate(family, variant)
    manifest = system.manifest()
    differences = []
    for command, compare in commands(system):
        try:
            answer = ask(manifest, f"{command} --isolated")
        except AssertionError as crash:
            differences.append(f"{command}: {crash}")
            continue
        differences += [f"{command}: {difference}" for difference in compare(system, answer)]
    if differences:
        pytest.fail("\n".join([*differences, f"Bottleneck: {system.bottleneck}", manifest]), pytrace=False)
