"""The check registry: loads plugins, reads check documentation, and selects the checks to run."""
