"""When `once` keeps a result."""

from itertools import count

from archlint.analysis.memo import not_remembering, once, remembering

NUMBERS = count()


@once
def next_number():
    return next(NUMBERS)


def test_an_inner_block_shares_the_cache_and_nothing_outlives_the_outer_one():
    with remembering():
        with remembering():
            first = next_number()
        assert next_number() == first
    with remembering():
        assert next_number() != first


def test_code_that_may_change_a_system_neither_reads_nor_fills_the_cache():
    with remembering():
        with not_remembering():
            first = next_number()
        kept = next_number()
        with not_remembering():
            assert next_number() not in (first, kept)
        assert next_number() == kept != first
