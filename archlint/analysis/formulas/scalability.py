"""How much faster a system gets with more instances: Amdahl's law and the universal scalability law.

Sources: G. M. Amdahl, "Validity of the single processor approach to achieving large scale computing
capabilities", AFIPS 1967; N. J. Gunther, "Guerrilla Capacity Planning", 2007, chapters 4 to 6; B. Schwartz,
"Practical Scalability Analysis with the Universal Scalability Law", 2015 (fitting).

Capacities are relative to one instance: C(1) = 1. Every function raises ValueError for arguments that are
negative or not finite (counts below 1, shares above 1), and gives a finite answer for all others.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Sequence

from msgspec import Struct

MOST = 10**15
"""The most instances. Above it, a float cannot tell n from n + 1, and a peak counts as no peak."""

FEWEST_SIZES = 3
"""A fit needs this many different numbers of instances, because it has three unknowns."""

type Point = tuple[float, float]
"""A number of instances, and the rate that they served together."""

_STEPS = 200
_CONVERGED = 1e-15


def speedup(serial_fraction: float, instances: float) -> float:
    """Return how much faster N instances are than one: 1 / (F + (1 - F) / N) = N / (1 + F (N - 1)) (Amdahl)."""
    return _checked_instances(instances) / (1 + _checked_share(serial_fraction) * (instances - 1))


def greatest_speedup(serial_fraction: float) -> float | None:
    """Return the limit of the speedup, 1 / F, which no number of instances reaches; None if nothing is serial."""
    share = _checked_share(serial_fraction)
    return 1 / share if share else None


def instances_for_speedup(serial_fraction: float, wanted: float) -> int | None:
    """Return the fewest instances that are `wanted` times as fast as one, or None if no number is enough."""
    serial = _checked_share(serial_fraction)
    # Amdahl's law, solved for N: 1 / speedup = serial + (1 - serial) / N.
    time_for_parallel_part = 1 / wanted - serial if wanted > 1 else 1.0
    if wanted <= 1:
        return 1
    if time_for_parallel_part <= 0:
        return None
    needed = (1 - serial) / time_for_parallel_part
    return math.ceil(needed * (1 - 1e-12)) if needed <= MOST else None


class Usl(Struct, frozen=True):
    """The universal scalability law: C(N) = N / (1 + alpha (N - 1) + beta N (N - 1)).

    `alpha` is contention (from 1 on a second instance is no help), `beta` coherence: what each pair of instances
    costs. With alpha = beta = 0 capacity grows without loss; with beta = 0 alone it is Amdahl's law with F = alpha, and
    has no peak.
    """

    alpha: float
    beta: float

    def __post_init__(self) -> None:
        _checked_quantity(self.alpha)
        _checked_quantity(self.beta)

    def capacity(self, instances: float) -> float:
        """Return the capacity C(N) of this many instances, relative to one instance."""
        n = _checked_instances(instances)
        return n / (1 + self.alpha * (n - 1) + self.beta * n * (n - 1))

    @property
    def peak(self) -> float | None:
        """Return the number of instances with the highest capacity: sqrt((1 - alpha) / beta), and at least 1.

        None means that capacity never falls (beta = 0, alpha up to 1).
        """
        if self.alpha > 1:
            return 1.0
        if not self.beta:
            return None
        best = math.sqrt((1 - self.alpha) / self.beta)
        return None if best > MOST else max(1.0, best)

    @property
    def peak_instances(self) -> int | None:
        """Return the whole number of instances with the highest capacity (the smaller in a tie), or None."""
        best = self.peak
        if best is None:
            return None
        low = math.floor(best)
        high = math.ceil(best)
        return high if self.capacity(high) > self.capacity(low) else low

    def most(self, instances: int) -> int:
        """Return the number from 1 to `instances` that has the highest capacity."""
        best = self.peak_instances
        return instances if best is None else min(best, instances)

    def instances_for(self, wanted: float) -> int | None:
        """Return the fewest instances with `wanted` times the capacity of one, or None if no number is enough.

        From beta w N^2 - (1 - w (alpha - beta)) N + w (1 - alpha) = 0, whose smaller root is written so that
        nothing cancels.
        """
        if wanted <= 1:
            return 1
        enough = wanted * (1 - 1e-9)  # allow for rounding error
        if wanted > MOST:
            return None
        peak_capacity = self.capacity(self.most(MOST))
        if enough > peak_capacity:
            return None
        a = self.beta * wanted
        c = wanted * (1 - self.alpha)
        b = 1 - wanted * (self.alpha - self.beta)
        discriminant = b * b - 4 * a * c
        if b <= 0 or discriminant < 0:
            return None
        needed = 2 * c / (b + math.sqrt(discriminant))
        if needed > MOST:
            return None
        nearest = (max(1, math.floor(needed)), max(1, math.ceil(needed)))
        return next((count for count in nearest if self.capacity(count) >= enough), None)


class Fit(Struct, frozen=True):
    """A fitted law, with the rate of one instance and the `largest` number of instances that was measured.

    `error` is the root mean square of the residuals, relative to the mean rate.
    """

    law: Usl
    rate_of_one: float
    largest: float
    error: float


def fit(points: Iterable[Point]) -> Fit | None:
    """Fit the universal scalability law to measured rates by least squares.

    Alpha stays in 0..1, and beta and the rate are not negative. For given alpha and beta, the best rate of one instance
    follows directly. Alpha and beta are found by Gauss-Newton steps (halved until they help) from the linearised form N
    / X(N) = (1 + alpha (N - 1) + beta N (N - 1)) / rate. A coefficient that would leave its range is held at the end of
    the range. Return None for fewer than FEWEST_SIZES different sizes, or if all rates are 0.
    """
    measured = [(_checked_instances(n), _checked_quantity(x)) for n, x in points]
    top_rate = max((x for _, x in measured), default=0.0)
    if len({n for n, _ in measured}) < FEWEST_SIZES or not top_rate:
        return None
    scaled = [(n, x / top_rate) for n, x in measured]
    alpha, beta = _best_coefficients(scaled)
    rate = _best_rate(scaled, alpha, beta)
    mean = math.fsum(x for _, x in scaled) / len(scaled)
    error = math.sqrt(_squared_error(scaled, alpha, beta) / len(scaled)) / mean
    return Fit(Usl(alpha, beta), rate * top_rate, max(n for n, _ in scaled), error)


def _best_coefficients(points: Sequence[Point]) -> tuple[float, float]:
    """Return the alpha and beta with the smallest squared error, from several Gauss-Newton searches."""
    starts = [(0.0, 0.0), *_linear_estimate(points)]
    # The best fit may lie at the end of a coefficient's range, so also search with each one held fixed.
    free_choices = [(alpha_free, beta_free) for beta_free in (False, True) for alpha_free in (False, True)]
    candidates = [_gauss_newton(points, start, free) for start in starts for free in free_choices]
    # Then vary only alpha, from its upper end.
    candidates.extend(_gauss_newton(points, start=(1.0, beta), free=(True, False)) for _, beta in starts)
    return min(candidates, key=lambda coefficients: _squared_error(points, *coefficients))


def _relative_capacity(n: float, alpha: float, beta: float) -> float:
    """Return the capacity of n instances relative to one, by the universal scalability law."""
    return n / (1 + alpha * (n - 1) + beta * n * (n - 1))


def _best_rate(points: Sequence[Point], alpha: float, beta: float) -> float:
    """Return the rate of one instance that fits the points best for this alpha and beta."""
    shapes = [_relative_capacity(n, alpha, beta) for n, _ in points]
    return math.fsum(f * x for f, (_, x) in zip(shapes, points, strict=True)) / math.fsum(f * f for f in shapes)


def _squared_error(points: Sequence[Point], alpha: float, beta: float) -> float:
    rate = _best_rate(points, alpha, beta)
    return math.fsum((x - rate * _relative_capacity(n, alpha, beta)) ** 2 for n, x in points)


def _linear_estimate(points: Sequence[Point]) -> list[tuple[float, float]]:
    """Return a first guess of alpha and beta in a list, or an empty list if the linear fit fails.

    The fit is linear least squares on N / X(N) against N - 1 and N (N - 1).
    """
    rows = [((1.0, n - 1, n * (n - 1)), n / x) for n, x in points if x > 0]
    solved = _least_squares(rows)
    if solved is None or solved[0] <= 0:
        return []
    intercept, contention, coherence = solved
    alpha = min(1.0, max(0.0, contention / intercept))
    beta = max(0.0, coherence / intercept)
    return [(alpha, beta)]


def _gauss_newton(points: Sequence[Point], start: tuple[float, float], free: tuple[bool, bool]) -> tuple[float, float]:
    """Return alpha and beta after Gauss-Newton steps from `start`.

    Only the coefficients that are `free` change. The others are held at 0, or alpha at 1.
    """
    start_alpha, start_beta = start
    is_alpha_free, is_beta_free = free
    alpha = start_alpha if is_alpha_free or start_alpha == 1 else 0.0
    beta = start_beta if is_beta_free else 0.0
    error = _squared_error(points, alpha, beta)
    for _ in range(_STEPS):
        step = _gauss_newton_step(points, alpha, beta, free)
        if step is None:
            break
        better = _halve_until_better(points, alpha, beta, step, error)
        if better is None:
            break
        previous_error = error
        alpha, beta, error = better
        gained = previous_error - error
        if gained <= _CONVERGED * error:
            break
    return alpha, beta


def _halve_until_better(
    points: Sequence[Point], alpha: float, beta: float, step: tuple[float, float], error: float
) -> tuple[float, float, float] | None:
    """Halve the step until it lowers the error. Return the new alpha, beta and error, or None if it never does."""
    alpha_change, beta_change = step
    scale = 1.0
    while scale > 1e-10:
        new_alpha = min(1.0, max(0.0, alpha + scale * alpha_change))
        new_beta = max(0.0, beta + scale * beta_change)
        new_error = _squared_error(points, new_alpha, new_beta)
        if new_error < error:
            return new_alpha, new_beta, new_error
        scale /= 2
    return None


def _gauss_newton_step(
    points: Sequence[Point], alpha: float, beta: float, free: tuple[bool, bool]
) -> tuple[float, float] | None:
    """Return the change of alpha and beta that minimises the error of the linearised law, or None."""
    rate = _best_rate(points, alpha, beta)
    is_alpha_free, is_beta_free = free
    rows = []
    for n, measured_rate in points:
        relative_capacity = _relative_capacity(n, alpha, beta)
        slope = -rate * relative_capacity * relative_capacity
        # The derivatives by the rate, and by each free coefficient.
        derivatives = [relative_capacity]
        if is_alpha_free:
            derivatives.append(slope * ((n - 1) / n))
        if is_beta_free:
            derivatives.append(slope * (n - 1))
        rows.append((tuple(derivatives), measured_rate - rate * relative_capacity))
    solved = _least_squares(rows)
    if solved is None or not any(free):
        return None
    changes = iter(solved[1:])  # the first is the change of the rate, which is refitted anyway
    alpha_change = next(changes) if is_alpha_free else 0.0
    beta_change = next(changes) if is_beta_free else 0.0
    return alpha_change, beta_change


def _least_squares(rows: Sequence[tuple[Sequence[float], float]]) -> list[float] | None:
    """Return the coefficients that fit the rows by least squares, or None if the columns are dependent."""
    width = len(rows[0][0])
    # Solve the normal equations, with each column scaled to length 1.
    lengths = [math.sqrt(math.fsum(row[i] ** 2 for row, _ in rows)) for i in range(width)]
    if not all(lengths):
        return None
    matrix = [
        [math.fsum(row[i] * row[j] for row, _ in rows) / lengths[i] / lengths[j] for j in range(width)]
        + [math.fsum(row[i] * y for row, y in rows) / lengths[i]]
        for i in range(width)
    ]
    # Gauss-Jordan elimination with partial pivoting.
    for i in range(width):
        pivot = max(range(i, width), key=lambda k: abs(matrix[k][i]))
        matrix[i], matrix[pivot] = matrix[pivot], matrix[i]
        if abs(matrix[i][i]) < 1e-14:
            return None
        for k in range(width):
            if k != i:
                factor = matrix[k][i] / matrix[i][i]
                matrix[k] = [a - factor * b for a, b in zip(matrix[k], matrix[i], strict=True)]
    return [matrix[i][width] / matrix[i][i] / lengths[i] for i in range(width)]


def _checked_instances(value: float) -> float:
    """Return the value, or raise ValueError if it is below 1 or not finite."""
    if not 1 <= value < math.inf:
        raise ValueError(f"a number of instances must be finite and at least 1, not {value}")
    return value


def _checked_share(value: float) -> float:
    """Return the value, or raise ValueError if it is not between 0 and 1."""
    if not 0 <= value <= 1:
        raise ValueError(f"a share must lie between 0 and 1, not {value}")
    return value


def _checked_quantity(value: float) -> float:
    """Return the value, or raise ValueError if it is negative or not finite."""
    if not 0 <= value < math.inf:
        raise ValueError(f"a quantity must be finite and not negative, not {value}")
    return value
