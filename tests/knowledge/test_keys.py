"""Names of settings: each spelling leads to the key that limits and defaults name."""

from __future__ import annotations

from pathlib import Path

import pytest

from archlint.knowledge.catalogue import Catalogue, CatalogueError
from archlint.knowledge.keys import Key, KeyIndex

LAMP = """\
slug: lamp
name: Lamp
kinds: [datastore]
variables: [LAMP_]
settings:
  - {key: idle-timeout, names: [IdleTimeoutMinutes], unit: min, field: idle_timeout}
  - {key: -m}
  - {key: -M}
"""


@pytest.fixture
def lamp(tmp_path: Path):
    (tmp_path / "lamp.yaml").write_text(LAMP, encoding="utf-8")
    return Catalogue([tmp_path]).technology("lamp")


@pytest.mark.parametrize(
    "name", ["idle-timeout", "idle_timeout", "--idle-timeout", "LAMP_IDLE_TIMEOUT", "IdleTimeoutMinutes"]
)
def test_a_key_is_found_by_each_of_its_spellings(lamp, name):
    key = lamp.key_named(name)
    assert (key.key, key.unit, key.field) == ("idle-timeout", "min", "idle_timeout")


def test_case_matters_to_short_flags_and_prefixes(lamp):
    assert [lamp.key_named(name).key for name in ("-m", "-M")] == ["-m", "-M"]
    assert [lamp.key_named(name) for name in ("-x", "LAMP_", "IDLE", "lamp_idle_timeout")] == [None] * 4


@pytest.mark.parametrize(
    ("technology", "name", "key"),
    [
        ("etcd", "ETCD_QUOTA_BACKEND_BYTES", "quota-backend-bytes"),
        ("etcd", "--quota-backend-bytes", "quota-backend-bytes"),
        ("sqs", "visibility_timeout_seconds", "VisibilityTimeout"),
        ("kafka", "min.insync.replicas", "min.insync.replicas"),
    ],
)
def test_keys_of_limits_and_defaults_need_no_entry(technology, name, key):
    assert Catalogue().technology(technology).key_named(name).key == key


def test_a_unit_that_does_not_exist_is_refused(tmp_path):
    (tmp_path / "lamp.yaml").write_text(LAMP.replace("unit: min", "unit: moons"), encoding="utf-8")
    with pytest.raises(CatalogueError, match="invalid value `moons` for `unit`"):
        Catalogue([tmp_path]).technology("lamp")


def test_an_exact_name_wins_and_otherwise_the_first_key_that_matches() -> None:
    keys = [Key("max_size"), Key("limit", names=("maxSize",)), Key("lamp_max_size")]
    index = KeyIndex(keys, variables=("LAMP_",))
    assert index.find("maxSize") == keys[1]
    assert index.find("MAX-SIZE") == keys[0]
    assert index.find("LAMP_MAX_SIZE") == keys[0]
