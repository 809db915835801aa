"""The name and the version of archlint, alone in their module so that asking for them imports nothing."""

BUILT_IN = "archlint"
"""The distribution of the built-in checks."""
VERSION = "0.1.0"
PLUGIN_API = "1.5"
"""The version of `archlint.plugin`. Breaking a documented name raises the major number, and adding one the minor."""
