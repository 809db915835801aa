"""Reports what a change does to other systems at its own edits."""
