"""Decides which files a command may overwrite: a findings report named by `--output`, or an unedited generated file.

A generated file ends with a mark, which has a checksum of all its other lines. In JSON, the mark comes first. Line
endings, blank lines and a byte order mark don't count as edits. A file without a mark is only overwritten if it matches
the new output, or is recognised as a JSON answer, an HTML report or an export.

Old files are only replaced once all new files have been written. The file for a removed component or claim is deleted.
If it was edited, is a copy or has no checksum, it is kept and reported.
"""
