"""What technologies give: by a setting, its default, or always; what an organisation adds."""

from __future__ import annotations

from pathlib import Path

import pytest

from archlint.knowledge.catalogue import Catalogue, CatalogueError
from archlint.knowledge.guarantees import rule_on

HEAD = "slug: acmedb\nname: Acme\nkinds: [datastore]\nguarantees:\n"
ENTRY = "  - {{gives: DurableWrite, to: writes, otherwise: it is gone, source: {{title: t, year: 2026}}{more}}}\n"


def acme(folder: Path, *entries: str) -> Catalogue:
    (folder / "acmedb.yaml").write_text(HEAD + "".join(ENTRY.format(more=more) for more in entries))
    return Catalogue([folder])


def takes_away(catalogue: Catalogue, **settings: object) -> object:
    technology = catalogue.technology("acmedb")
    assert technology is not None
    lost = rule_on(technology.guarantees, lambda key: [settings[key]] if key in settings else []).lost
    return (lost[0].guarantee.key, lost[0].value) if lost else None


def test_the_default_counts_where_nothing_is_configured(tmp_path: Path) -> None:
    catalogue = acme(tmp_path, ", key: sync, default: off, kept_by: [always]")
    assert takes_away(catalogue) == ("sync", None)
    assert takes_away(catalogue, sync="off") == ("sync", "off")
    assert takes_away(catalogue, sync="ALWAYS") is None


@pytest.mark.parametrize("value", [True, "yes", "on", 1])
def test_a_flag_is_written_in_many_ways(tmp_path: Path, value: object) -> None:
    assert takes_away(acme(tmp_path, ', key: sync, default: "off", kept_by: ["true"]'), sync=value) is None


def test_each_of_several_settings_can_take_it_away(tmp_path: Path) -> None:
    catalogue = acme(tmp_path, ", key: a, default: x, kept_by: [x]", ", key: b, default: x, kept_by: [z]")
    assert takes_away(catalogue) == ("b", None)
    assert takes_away(catalogue, b="z", a="y") == ("a", "y")
    assert takes_away(catalogue, b="z") is None


def test_a_value_can_be_any_or_at_least_a_number(tmp_path: Path) -> None:
    catalogue = acme(tmp_path, ', key: a, default: none, kept_by: ["*"]', ', key: b, default: "0", kept_by: [">=2"]')
    assert takes_away(catalogue, a="x", b=3) is None
    assert takes_away(catalogue, a="''", b=3) == ("a", "''")
    assert takes_away(catalogue, a="x", b=1) == ("b", 1)


def test_a_guarantee_counts_only_with_its_settings(tmp_path: Path) -> None:
    catalogue = acme(tmp_path, ", when: [a=x, b=y]")
    assert takes_away(catalogue, a="x") is None
    assert takes_away(catalogue, a="x", b="y") == (None, None)


def test_some_give_it_never_and_some_always(tmp_path: Path) -> None:
    assert takes_away(acme(tmp_path, "")) == (None, None)
    assert takes_away(acme(tmp_path, ", given: true")) is None


@pytest.mark.parametrize(
    ("more", "message"),
    [
        (", key: a", "`key` and `default` must be set together"),
        (", kept_by: [x]", "`kept_by` requires `key`"),
        (", where: [weekends]", "`where` only accepts copies, "),
        (", when: [sync]", "must be `key=value`"),
        (', key: a, default: "0", kept_by: [">=two"]', "expected a whole number"),
        (", colour: red", "unknown field `colour`"),
    ],
)
def test_a_guarantee_that_cannot_be_read_is_refused(tmp_path: Path, more: str, message: str) -> None:
    with pytest.raises(CatalogueError, match=message):
        acme(tmp_path, more).technology("acmedb")


def test_an_organisation_replaces_what_is_said_of_a_capability(tmp_path: Path) -> None:
    (tmp_path / "postgresql.yaml").write_text(
        "slug: postgresql\nname: PostgreSQL\nkinds: [datastore]\nextends: true\nguarantees:\n"
        "  - {gives: SerializableTransaction, to: writes, given: true, otherwise: x, source: {title: t, year: 2026}}\n"
    )
    technology = Catalogue([tmp_path]).technology("postgresql")
    assert technology is not None
    of = [one for one in technology.guarantees if (one.gives, one.to) == ("SerializableTransaction", "writes")]
    assert [one.given for one in of] == [True]
    assert any(one.gives == "DurableWrite" for one in technology.guarantees)


def test_a_managed_service_gives_what_its_engine_gives_unless_it_says_otherwise() -> None:
    catalogue = Catalogue()
    aurora = catalogue.as_run(catalogue.running("aurora-mysql"))
    assert aurora is not None
    given = {(one.gives, one.to): one.given for one in aurora.guarantees}
    assert given["DurableWrite", "writes"]
    assert not given["SerializableTransaction", "writes"]
