"""archlint against what was measured of running servers, and the verdicts themselves."""

import sys

import pytest

from lab import results, run
from lab.change import CAREFUL, LITERAL
from lab.claims import THEN, Advice, RunbookStep, UnsafeState
from lab.drills.cluster import STOP
from lab.drills.mysql import KILL
from lab.load import Answer, Run
from lab.servers import ROOT, BusyError, LabError, free_port, running
from lab.state import ADVISED, UNSAFE
from lab.verdicts import Range, Verdict, of_figure, of_share, of_warning


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", results.PREDICTIONS)
def test_the_prediction_fits_the_measurement(name):
    outcome = results.EXPERIMENTS[name].compare(results.recorded()[name])
    assert outcome.verdict <= Verdict.NEAR, outcome


@pytest.mark.parametrize("name", results.CHANGES)
def test_a_harmful_fix_prints_the_precaution_that_worked(name):
    measured = results.recorded()[name]
    assert set(measured) == set(results.CHANGES[name].procedures())
    assert measured[LITERAL] > 0
    outcome = results.EXPERIMENTS[name].compare(measured)
    assert outcome.verdict is Verdict.RIGHT, outcome


@pytest.mark.parametrize(
    ("differences", "literal", "careful", "expected"),
    [
        pytest.param({}, 1, 0, Verdict.RIGHT, id="precaution works"),
        pytest.param({}, 1, 1, Verdict.FALSE_ALL_CLEAR, id="precaution fails"),
        pytest.param({}, 0, 0, Verdict.WRONG, id="precaution is needless"),
        pytest.param({"harm": "outage"}, 1, 0, Verdict.FALSE_ALL_CLEAR, id="other harm"),
        pytest.param({"steps": ("FLUSHALL",)}, 1, 0, Verdict.WRONG, id="other step"),
    ],
)
def test_verdicts_on_precautions(differences, literal, careful, expected):
    experiment = results.CHANGES["25"]._replace(**differences).as_experiment()
    assert experiment.compare({LITERAL: literal, CAREFUL: careful}).verdict is expected


def test_a_change_that_archlint_does_not_advise_is_an_error():
    change = results.CHANGES["25"]._replace(advice=Advice("LIM131", "brokers.bus.nodes"))
    with pytest.raises(LabError, match=r"brokers\.bus\.nodes"):
        change.as_experiment().predict()


@pytest.mark.parametrize("name", results.STATES)
def test_the_unsafe_state_is_reported_and_the_advised_one_did_no_damage(name):
    state = results.STATES[name]
    measured = results.recorded()[name]
    assert set(measured) == set(state.procedures())
    assert measured[UNSAFE] > state.tolerated
    outcome = results.replay(name)
    assert outcome.verdict is Verdict.RIGHT, outcome


@pytest.mark.parametrize(
    ("differences", "unsafe", "advised", "expected"),
    [
        pytest.param({}, 1, 0, Verdict.RIGHT, id="advice works"),
        pytest.param({}, 1, 1, Verdict.FALSE_ALL_CLEAR, id="advice fails"),
        pytest.param({}, 0, 0, Verdict.WRONG, id="warning is needless"),
        pytest.param({"tolerated": 5}, 6, 5, Verdict.RIGHT, id="within the limit"),
        pytest.param({"tolerated": 5}, 7, 6, Verdict.FALSE_ALL_CLEAR, id="above the limit"),
        pytest.param({"finding": UnsafeState("LAW120", "arbiter")}, 1, 0, Verdict.FALSE_ALL_CLEAR, id="other cause"),
        pytest.param({"steps": ("FIRST 2",)}, 1, 0, Verdict.WRONG, id="other step"),
    ],
)
def test_verdicts_on_end_states(differences, unsafe, advised, expected):
    experiment = results.STATES["45"]._replace(**differences).as_experiment()
    assert experiment.compare({UNSAFE: unsafe, ADVISED: advised}).verdict is expected


@pytest.mark.parametrize(("name", "difference"), [("45", {"nodes": "4"}), ("41", {"command": "valkey-cli PING"})])
def test_a_record_of_other_advice_is_outdated(name, difference):
    experiment = results.STATES[name].as_experiment(results.recorded_advice()[name] | difference)
    outcome = experiment.compare(results.recorded()[name])
    assert outcome.verdict is Verdict.WRONG
    assert "record it again" in outcome.predicted


@pytest.mark.parametrize("name", ["56", "57", "57b", "58"])
def test_a_drill_finds_all_its_instructions_in_the_printed_text(name):
    state = results.STATES[name]
    values = state.advised_values()
    followed = THEN.join((values["fix"], values["failover"])).split(THEN)
    assert len([phrase for phrase in followed if phrase in (STOP, KILL)]) == 1
    assert set(state.advice.phrases) - {STOP, KILL} <= set(followed)


def test_a_runbook_step_without_a_command_is_an_error():
    with pytest.raises(LabError, match="no logs command"):
        results.STATES["41"]._replace(advice=RunbookStep("logs")).advised_values()


def test_a_command_without_the_standby_placeholder_is_not_run():
    with running() as servers, pytest.raises(LabError, match="outside the lab"):
        servers.run_on_standby("echo promoted")


def test_each_change_has_its_server_version():
    assert set(results.recorded_versions()) == {*results.CHANGES, *results.STATES, *results.RETRIES}


@pytest.mark.tier("ci")
def test_the_page_has_todays_table():
    assert results.PAGE.read_text("utf-8") == results.page(), "run `make lab LAB=--table`"


def test_each_manifest_and_measurement_has_its_experiment():
    manifests = {file.stem for file in (ROOT / "lab" / "manifests").iterdir()}
    assert manifests == set(results.recorded()) == set(results.EXPERIMENTS)


@pytest.mark.parametrize(
    ("verdict", "expected"),
    [
        (of_share(Range(0.7, 0.7), 0.67), "right"),
        (of_share(Range(0.85, 0.999), 1.0), "near"),
        (of_share(Range(0, 1), 0.5), "wrong"),
        (of_share(Range(1, 1), 0.98), "false all-clear"),
        (of_figure(40, 37, more_is_worse=False), "right"),
        (of_figure(40, 21, more_is_worse=False), "near"),
        (of_figure(40, 81, more_is_worse=False), "wrong"),
        (of_figure(40, 19, more_is_worse=False), "false all-clear"),
        (of_figure(3, 9, more_is_worse=True), "false all-clear"),
        (of_figure(None, 9, more_is_worse=True), "false all-clear"),
        (of_warning(True, 0.95), "right"),
        (of_warning(False, 1.0), "right"),
        (of_warning(True, 1.0), "wrong"),
        (of_warning(False, 0.95), "false all-clear"),
    ],
)
def test_verdicts(verdict, expected):
    assert str(verdict) == expected


def test_a_p99_of_a_busy_machine_is_not_judged():
    def p99(late):
        return Run([Answer("work", 0, took / 100, True, late) for took in range(100)], 0, ROOT).p99(since=0)

    assert p99(0.001) == 0.99
    with pytest.raises(BusyError, match=r"5\.0ms late"):
        p99(0.005)


def test_an_unknown_name_starts_nothing(capsys):
    with pytest.raises(SystemExit, match="2"):
        run.main(["4b"])
    assert "no experiment 4b; there are 01, 01b" in capsys.readouterr().err


@pytest.mark.parametrize("failure", [KeyboardInterrupt, LabError])
def test_servers_end_with_the_experiment(failure):
    started = []

    def experiment():
        with running() as servers:
            started.extend((servers.start([sys.executable, "-c", "import signal; signal.pause()"]), servers.folder))
            raise failure

    with pytest.raises(failure):
        experiment()
    server, folder = started
    assert server.process.returncode is not None
    assert not folder.exists()


def test_a_server_that_ends_at_once_is_reported_with_its_log():
    with running() as servers, pytest.raises(LabError, match="no such key"):
        servers.start([sys.executable, "-c", "raise SystemExit('no such key')"], port=free_port())
