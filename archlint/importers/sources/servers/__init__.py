"""Reads the servers of a changed object, resource or service, for the checks of images and engine versions.

`reading.py` chooses the reader. `containers.py` has what the readers of all container formats share.
"""
