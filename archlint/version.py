"""The version of archlint, alone in its module so that asking for it imports nothing."""

VERSION = "0.1.0"
PLUGIN_API = "1.4"
"""The version of `archlint.plugin`. A removal or change raises the major number, an addition the minor."""
