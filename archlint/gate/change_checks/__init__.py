"""Runs the checks of changes that need the reports of both revisions, such as those on manifest edits."""
