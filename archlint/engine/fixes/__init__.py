"""Tests the values that a fix suggests, and extends the fix with any other changes they require."""
