import pytest

from archlint.phrases import abridged, first_few, listed


@pytest.mark.parametrize(
    ("words", "as_listed", "as_first_few", "as_abridged"),
    [
        ("a", "a", "a", "a"),
        ("ab", "a and b", "a, b", "a, b"),
        ("abc", "a and 2 more", "a, b and 1 more", "a, b, c"),
        ("abcd", "a and 3 more", "a, b and 2 more", "a, b and 2 more"),
    ],
)
def test_lists_around_their_limit(words, as_listed, as_first_few, as_abridged):
    assert listed(list(words), most=2) == as_listed
    assert first_few(list(words), 2) == as_first_few
    assert abridged(list(words), 2) == as_abridged


def test_a_semicolon_stays_before_the_count():
    assert abridged(list("abcd"), 2, "; ") == "a; b; and 2 more"


def test_the_digits_of_a_large_count_are_grouped_by_default():
    assert abridged(["a"] * 1001, 1) == "a and 1,000 more"
    assert abridged(["a"] * 1001, 1, group_digits=False) == "a and 1000 more"
