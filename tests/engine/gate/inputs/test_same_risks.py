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
    assert (code, len(report["since"]["accepted"])) == (0, 1)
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
def test_an_older_comment_covers_the_other_file_too(base, head, archlint):
    commit(base)
    write(head)
    assert blocked(archlint) == []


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
    assert blocked(archlint, TRUSTED) == [("CHG007", "k8s/mail.yaml")]
