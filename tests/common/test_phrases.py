import pytest

from archlint.common.phrases import (
    abridged,
    as_sentence,
    counted,
    first_few,
    listed,
    listed_names,
    upper_first,
    with_full_stop,
)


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


def test_the_digits_of_a_large_count_are_grouped():
    assert abridged(["a"] * 1001, 1) == "a and 1,000 more"


def test_only_a_count_of_one_is_singular():
    assert [counted(count, "file") for count in (0, 1, 1200)] == ["0 files", "1 file", "1,200 files"]
    assert [counted(count, "retry", "retries") for count in (1, 2)] == ["1 retry", "2 retries"]


def test_a_full_stop_is_added_only_to_an_open_sentence():
    assert [with_full_stop(text) for text in ("a", "a.", "a?", "a!")] == ["a.", "a.", "a?", "a!"]


def test_names_are_quoted_but_their_count_is_not():
    assert listed_names(["eu"]) == "'eu'"
    assert listed_names(["eu", "us"], "or") == "'eu' or 'us'"
    assert listed_names(["a", "b", "c", "d"], most=3) == "'a', 'b' and 2 more"


@pytest.mark.parametrize(
    ("clause", "capitalised", "sentence"),
    [
        ("no SLO is set", "No SLO is set", "No SLO is set."),
        ("'db' is down", "'db' is down", "'db' is down."),
        ("is it down?", "Is it down?", "Is it down?"),
        ("", "", ""),
    ],
)
def test_only_the_first_character_is_capitalised(clause, capitalised, sentence):
    assert (upper_first(clause), as_sentence(clause)) == (capitalised, sentence)
