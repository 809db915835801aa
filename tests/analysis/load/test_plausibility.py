import pytest

from archlint.analysis.load.plausibility import HottestShare, believe


@pytest.mark.parametrize(
    ("share", "by_zipf", "figure", "is_disputed"),
    [(0, None, 0.25, False), (0.01, None, 0.25, True), (0, 0.6, 0.6, True)],
)
def test_a_share_of_zero_means_even_traffic(share, by_zipf, figure, is_disputed):
    believed = believe(HottestShare(share, 4, by_zipf))
    assert believed.value == figure
    assert (believed.shortfall is not None) == is_disputed
