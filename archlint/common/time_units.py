"""The units of time in seconds. This module imports nothing, so that each package and each check can use it."""

MINUTE = 60.0
HOUR = 60 * MINUTE
DAY = 24 * HOUR
WEEK = 7 * DAY

YEAR = 365.25 * DAY
MONTH = YEAR / 12

THIRTY_DAYS = 30 * DAY
"""The usual window of an objective."""
