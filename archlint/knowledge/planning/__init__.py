"""Technologies' prices and per-unit capacities, for `archlint cost` and `archlint design`."""
