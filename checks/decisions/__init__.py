"""DEC: checks on system-wide constraints, such as the budget."""
