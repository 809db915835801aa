"""Edits manifest text: writes drafts, extends hand-written files, fixes typos, and runs the language server."""
