"""The gaps of a schedule, worked out by hand."""

import pytest

from archlint.system.schedules import period, read_schedule

MINUTE, HOUR, DAY = 60, 3600, 86400


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("text", "shortest", "longest"),
    [
        ("*/10 * * * *", 10 * MINUTE, 10 * MINUTE),
        ("*/10 * * * 1-5", 10 * MINUTE, 2 * DAY + 10 * MINUTE),
        ("*/10 8-17 * * MON-FRI", 10 * MINUTE, 2 * DAY + 14 * HOUR + 10 * MINUTE),
        ("*/7 * * * *", 4 * MINUTE, 7 * MINUTE),
        ("0 22-2 * * *", HOUR, 20 * HOUR),
        ("0 3 * * 6,7", DAY, 6 * DAY),
        ("0 3 * * fri-sun", DAY, 5 * DAY),
        ("0 0 1,15 * *", 14 * DAY, 17 * DAY),
        ("0 0 13 * 5", DAY, 7 * DAY),
        ("0 0 1 jan,jul *", 181 * DAY, 184 * DAY),
        ("@monthly", 28 * DAY, 31 * DAY),
        ("hourly", HOUR, HOUR),
        ("@every 1h30m", 90 * MINUTE, 90 * MINUTE),
        ("02:00", DAY, DAY),
        ("02:00, 08:30 UTC", 6.5 * HOUR, 17.5 * HOUR),
        ("CRON_TZ=Europe/Berlin 0 */6 * * *", 6 * HOUR, 6 * HOUR),
        ("*/15 * * * * *", 15, 15),
        ("0 0/5 * ? * 2-6 *", 5 * MINUTE, 2 * DAY + 5 * MINUTE),
        ("rate(5 minutes)", 5 * MINUTE, 5 * MINUTE),
        ("cron(0/20 * ? * MON-FRI *)", 20 * MINUTE, 2 * DAY + 20 * MINUTE),
    ],
)
def test_gaps(text, shortest, longest):
    schedule = read_schedule(text)
    assert (schedule.shortest, schedule.longest) == (shortest, longest)
    assert shortest <= schedule.mean <= longest


@pytest.mark.parametrize(
    "text",
    ["", "at night", "@reboot", "* * * *", "61 * * * *", "*/0 * * * *", "0 0 L * *", "0 0 * * 2#1", "0 0 30 2 *"],
)
def test_what_is_not_understood_has_no_gaps(text):
    assert read_schedule(text) is None


def test_the_mean_counts_the_pauses():
    assert read_schedule("0 * * * 1-5").mean == pytest.approx(7 * DAY / 120)


def test_only_a_regular_schedule_has_a_period():
    assert period("0 */2 * * *") == 2 * HOUR
    assert period("0 */2 * * 1-5") is None
