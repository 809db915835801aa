"""LIM: checks on limits. LIM001 to LIM099 apply to any technology."""
