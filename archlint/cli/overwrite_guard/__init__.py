"""Decides which files a command may overwrite: a report named by `--output`, or an unedited generated file.

A generated file ends with a checksum of all its other lines. In JSON, the checksum comes first. Line endings, blank
lines and a byte order mark don't count as edits. Runbook pages, indexes and alerts without a checksum are recognised by
their first and last lines. Any other file without one is only overwritten if it matches the new output.

Old files are only replaced once all new files have been written. The file for a removed component or claim is deleted.
If it was edited, is a copy or has no checksum, it is kept and reported.
"""
