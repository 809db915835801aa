"""The checks that a run knows: their plug-ins, their pages, and which of them are selected."""
