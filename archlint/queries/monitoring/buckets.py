"""Label matchers for the buckets of a histogram whose bounds are not known.

`le` is a text, so a regular expression compares it with a number, digit by digit. Prometheus 3 stores the bound 2 as
"2.0", earlier versions as the client wrote it.
"""

from __future__ import annotations

from decimal import Decimal

_OPTIONAL_FRACTION = "(.[0-9]+)?"


def exactly(bound: Decimal) -> str:
    """Return the label matcher for the bucket with exactly this bound."""
    text = _format_bound(bound)
    return f'le="{text}"' if "." in text else f'le=~"{text}([.]0)?"'


def at_least(bound: Decimal) -> str:
    """Return the label matcher for the bucket at the bound and all buckets above it."""
    text = _format_bound(bound)
    same = f"{text}[0-9]*" if "." in text else text + _OPTIONAL_FRACTION
    return f'le=~"{_larger_numbers_pattern(text, same)}"'


def at_most(bound: Decimal) -> str:
    """Return the label matcher for the bucket at the bound and all buckets below it."""
    text = _format_bound(bound)
    # The matcher excludes larger bounds. Those that extend this one have a non-zero digit later, as in 0.25 for 0.2.
    longer = f"{text}{'' if '.' in text else '.'}0*[1-9][0-9]*"
    return f'le!~"{_larger_numbers_pattern(text, longer)}"'


def _format_bound(bound: Decimal) -> str:
    return f"{bound.normalize():f}"


def _larger_numbers_pattern(text: str, same_prefix: str) -> str:
    """Return a regular expression for the numbers above `text`, and for those that `same_prefix` matches.

    A larger number has a larger digit in some place, more digits, or a plus, as in "+Inf" and "1e+06".
    """
    integer_digits = len(text.partition(".")[0])
    larger = []
    for place, digit in enumerate(text):
        if digit in ".9":  # no digit is larger
            continue
        same_start = text[:place]
        larger_digit = f"[{int(digit) + 1}-9]"
        is_after_point = place > integer_digits
        any_rest = "[0-9]*" if is_after_point else "[0-9]" * (integer_digits - place - 1) + _OPTIONAL_FRACTION
        larger.append(same_start + larger_digit + any_rest)
    more_digits = f"[0-9]{{{integer_digits + 1},}}{_OPTIONAL_FRACTION}"
    decimals = "|".join([same_prefix, *larger, more_digits]).replace(".", "[.]")
    with_plus = ".*[+].*"
    return f"{decimals}|{with_plus}"
