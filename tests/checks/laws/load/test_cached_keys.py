"""Hot keys in caches: which check reports a key that exceeds the whole cache."""

import pytest

from tests.support.checks.linting import found


@pytest.mark.parametrize(("access", "code"), [(", access: write", "LAW083"), (", access: read", "LAW130")])
def test_a_hot_key_is_left_to_utilisation_only_if_reads_overload_the_cache(access, code):
    text = f"""
services: {{api: {{load: {{peak: 12k/s}}, calls: [{{to: memo{access}}}]}}}}
caches: {{memo: {{nodes: 1, hottest_key: 10k/s, capacity: {{reads: 8k/s, writes: 100k/s}}}}}}
"""
    assert [other for other in ("LAW083", "LAW130") if found(other, text)] == [code]
