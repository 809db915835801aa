"""Code that importers share: the draft, and the helpers that add facts from other tools to it."""
