"""Whether a manifest's text shows that it refers to no other system."""

import pytest

from archlint.engine.teams.links import all_stand_alone
from archlint.files.discovery import Source

PUBLISHER = "archlint: 1\nsystem: shop\nservices:\n  web: {publishes: [bus.eu/orders]}\n"


@pytest.mark.parametrize(
    ("rest", "stands_alone"),
    [
        ("brokers:\n  bus.eu:\n    technology: kafka\n", True),
        ("brokers: {mail: {},bus.eu: {}}\n", True),
        ("brokers: {bus.eu: {}}\nflows: {}\n", True),
        ("brokers: {old-bus.eu: {}, bus.eu2: {}, bus-eu: {}}\n", False),
        ("brokers: {mail: {}}\ncaches: {bus.eu: {}}\n", False),
        ("", False),
    ],
)
def test_a_word_before_a_slash_may_name_a_system_unless_it_is_a_broker(rest, stands_alone):
    assert all_stand_alone([Source("archlint.yaml", (PUBLISHER + rest).encode())]) == stands_alone
