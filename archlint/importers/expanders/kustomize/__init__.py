"""Builds kustomizations in process, keeping each value's origin. It never fetches remote bases or runs plugins."""
