"""`archlint explain` knows the standard terms, however they are typed."""

import json
import re

import pytest

from archlint.cli.main import main
from archlint.cli.topics import explain_topic
from archlint.engine.registration import load_registry
from archlint.knowledge.terms import terms

pytestmark = pytest.mark.tier("ci")

COMMON_TERMS = """single point of failure, MTBF, RTO, RPO, SLO, SLA, SLI, error budget, DLQ, dead letter queue, noqa,
suppression, thundering herd, retry storm, hot partition, bottleneck, split brain, HA, high availability, DR,
disaster recovery, circuit breaker, idempotency key, cache stampede, load shedding, rate limiting, cascading failure,
tail latency, p99, canary, graceful shutdown, exponential backoff, poison message, noisy neighbor, failure domain,
capacity planning, chaos engineering, burn rate, OOM, consumer lag, N+1, dual write, DLQs, retry_storms, canaries"""


@pytest.mark.parametrize(
    ("term", "plural", "expected"),
    [
        ("SPOF", "SPOFs", "LAW120"),
        ("MTTR", "MTTRs", "own.repair"),
        ("blast radius", "blast radiuses", "archlint impact"),
        ("back pressure", "backpressures", "LAW132"),
        ("cache aside", "cache-asides", "On a miss"),
        ("auto fix", "autofixes", "--fix"),
        ("false positive", "false positives", "ignore[CODE]"),
        ("suppress", "suppressions", "ignore[LAW121]"),
    ],
)
def test_a_term_is_found_in_any_spelling(term, plural, expected, capsys):
    joined = (term.replace(" ", separator) for separator in ("-", "_", ""))
    spellings = {term.lower(), term.upper(), plural, f"'{term}'", *joined}
    for arguments in (term.split(), *([spelling] for spelling in sorted(spellings))):
        assert main(["explain", *arguments]) == 0, arguments
        assert expected in capsys.readouterr().out, arguments


def test_common_terms_have_a_page():
    registry = load_registry()
    for topic in COMMON_TERMS.split(","):
        assert explain_topic(topic.strip(), registry).title


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("term", terms(), ids=lambda term: term.id)
def test_a_term_refers_only_to_what_exists(term, capsys):
    registry = load_registry()
    assert {explain_topic(name, registry).title for name in term.names} == {term.name}
    assert all(map(registry.find, term.checks))
    assert "symptom" not in {explain_topic(topic, registry).kind for topic in term.see}
    for command, option in re.findall(r"`archlint (\w+) ?(--[\w-]+)?", " ".join(term.usage)):
        assert main([command, "--help"]) == 0
        assert option in capsys.readouterr().out


@pytest.mark.parametrize(
    ("topic", "kind", "keys"),
    [
        ("SPOF", "guide", ["id", "title", "text"]),
        ("cache aside", "guide", ["id", "title", "text"]),
        ("suppress", "guide", ["summary", "sections", "example"]),
        ("false positive", "symptom", ["id", "matches"]),
        ("error budget", "symptom", ["id", "matches"]),
    ],
)
def test_json_keeps_its_kinds_and_keys(topic, kind, keys, capsys):
    main(["explain", topic, "--format", "json"])
    document = json.loads(capsys.readouterr().out)
    assert (document["kind"], list(document["item"])) == (kind, keys)


def test_a_field_with_the_name_of_a_term_keeps_its_json():
    term, field = (explain_topic(topic, load_registry()) for topic in ("false_positives", "filters.false_positives"))
    assert (term.kind, term.item) == ("field", field.item)
    assert field.title == "filters.*.false_positives"


def test_several_checks_are_not_searched_for_as_a_symptom(capsys):
    assert main(["explain", "LAW120", "LAW121"]) == 2
    assert "one check at a time" in capsys.readouterr().err
