"""A risk that a manifest and a deployment file both show is one block, which one comment accepts."""

from __future__ import annotations

import re

import pytest

from tests.support.gate.one_service import IGNORE, blocked, gate_report, manifest, objects
from tests.support.gate.repository import commit, write
from tests.support.gate.safeguards import worker

pytestmark = pytest.mark.usefixtures("repository")

TRUSTED = "--allow-new-ignores"
IN_FILE = [("LAW120", "k8s/web.yaml")]


def with_mailer(replicas: int | str, required: str) -> dict[str, str]:
    declared = f"    calls: [{{to: mail, required: {required}}}]\n  mail:\n    replicas: {replicas}\n"
    deployed = worker(f"replicas: {replicas}")
    return {"archlint.yaml": manifest(3) + declared, "k8s/web.yaml": objects(3), "k8s/mail.yaml": deployed}


SYSTEMS = {
    "an entry point": lambda count: {"archlint.yaml": manifest(count), "k8s/web.yaml": objects(count)},
    "a prefixed name": lambda count: {"archlint.yaml": manifest(count), "k8s/web.yaml": objects(count, "shop-web")},
    "a manifest in another folder": lambda count: {
        "docs/archlint.yaml": manifest(count),
        "k8s/web.yaml": objects(count),
    },
    "a risk and a weakening": lambda count: with_mailer(count, "true"),
    "two weakenings": lambda count: with_mailer(count, "false"),
}


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", SYSTEMS)
def test_it_is_one_block_and_the_printed_comment_accepts_it(name, archlint):
    commit(SYSTEMS[name](3))
    head = SYSTEMS[name](1)
    write(head)
    ((_, file),) = blocked(archlint, TRUSTED)
    printed = archlint("gate", TRUSTED).out
    assert printed.count("Blocked:") == 1
    (comment,) = re.findall(r"`(# archlint: ignore.*)REASON`", printed)
    write({file: head[file].replace("replicas: 1", f"replicas: 1  {comment}it is only a demo")})
    code, report = gate_report(archlint, TRUSTED)
    accepted = {
        finding["file"]
        for finding in report["findings"]
        if finding["suppressed"] and finding["suppressed"]["by"] == "inline"
    }
    assert (code, len(accepted)) == (0, 2)
    assert len(blocked(archlint)) == 1  # it may be a fork


@pytest.mark.parametrize(("declared", "deployed"), [(f"1{IGNORE}", 1), (1, f"1{IGNORE}")])
def test_the_comment_may_be_in_either_file(declared, deployed, archlint):
    commit({"archlint.yaml": manifest(3), "k8s/web.yaml": objects(3)})
    write({"archlint.yaml": manifest(declared), "k8s/web.yaml": objects(deployed)})
    assert blocked(archlint, TRUSTED) == []


@pytest.mark.parametrize(
    ("base", "head"),
    [
        ({"archlint.yaml": manifest(f"1{IGNORE}"), "k8s/web.yaml": objects(3)}, {"k8s/web.yaml": objects(1)}),
        ({"archlint.yaml": manifest(3), "k8s/web.yaml": objects(f"1{IGNORE}")}, {"archlint.yaml": manifest(1)}),
    ],
)
def test_an_older_comment_does_not_cover_the_other_file(base, head, archlint):
    commit(base)
    write(head)
    assert blocked(archlint, TRUSTED) == [("LAW120", file) for file in head]


@pytest.mark.parametrize(
    "base",
    [
        {"archlint.yaml": manifest(1)},
        {"pay/archlint.yaml": manifest(f"1{IGNORE}", "pay")},
        {"archlint.yaml": manifest(f"1{IGNORE}").replace("web", "admin")},
    ],
    ids=["an existing finding", "another team's comment", "another service's comment"],
)
def test_nothing_else_in_a_manifest_accepts_the_deployed_risk(base, archlint):
    commit({**base, "k8s/web.yaml": objects(3)})
    write({"k8s/web.yaml": objects(1)})
    assert blocked(archlint, TRUSTED) == IN_FILE


def test_a_name_is_no_prefix_of_another_deployed_service(archlint):
    commit({"archlint.yaml": manifest(3), "k8s/web.yaml": objects(3), "k8s/admin.yaml": objects(3, "admin-web")})
    write({"archlint.yaml": manifest(f"1{IGNORE}"), "k8s/admin.yaml": objects(1, "admin-web")})
    assert blocked(archlint, TRUSTED) == [("LAW120", "k8s/admin.yaml")]


@pytest.mark.parametrize("in_base", [False, True])
def test_a_comment_for_another_check_on_the_field_accepts_no_weakening(in_base, archlint):
    load = "    load: {peak: 900/s}\n    capacity: {per_replica: 100/s}\n"
    base = with_mailer(3, "false")
    accepted = base["archlint.yaml"].removesuffix("\n") + "  # archlint: ignore[LAW130] a demo\n" + load
    commit(base | {"archlint.yaml": accepted} if in_base else base)
    write({"archlint.yaml": accepted, "k8s/mail.yaml": worker("replicas: 1")})
    # LAW130 doesn't block there, so accepting it is no decision on the edit.
    assert blocked(archlint, TRUSTED, "--block", "CORE") == [("CHG007", "k8s/mail.yaml")]


def in_namespace(name: str, replicas: int | str) -> str:
    return objects(replicas).replace("metadata: {name: web}", f"metadata: {{name: web, namespace: {name}}}")


@pytest.mark.parametrize("own_replicas", [1, 3])
@pytest.mark.parametrize("deployed", [lambda count: in_namespace("b", count), lambda count: objects(count, "old-web")])
def test_a_comment_accepts_no_namesake_of_another_team(deployed, own_replicas, archlint):
    commit({"a/archlint.yaml": manifest(3), "a/web.yaml": in_namespace("a", 3), "b/web.yaml": deployed(3)})
    write({"a/archlint.yaml": manifest(f"1{IGNORE}"), "a/web.yaml": in_namespace("a", own_replicas)})
    write({"b/web.yaml": deployed(1)})
    assert ("LAW120", "b/web.yaml") in blocked(archlint, TRUSTED)


def regions(in_europe: int | str, in_america: int | str) -> dict[str, str]:
    return {"envs/prod-eu/web.yaml": objects(in_europe), "envs/prod-us/web.yaml": objects(in_america)}


@pytest.mark.parametrize(
    ("base", "head"),
    [
        ({"archlint.yaml": manifest(3), **regions(3, 3)}, {"archlint.yaml": manifest(1), **regions(f"1{IGNORE}", 1)}),
        ({"archlint.yaml": manifest(f"1{IGNORE}"), **regions(1, 3)}, regions(1, 1)),
    ],
    ids=["a comment in one region", "an older comment in the manifest"],
)
def test_a_comment_for_one_environment_accepts_no_other(base, head, archlint):
    commit(base)
    write(head)
    assert blocked(archlint, TRUSTED) == [("LAW120", "envs/prod-us/web.yaml")]
