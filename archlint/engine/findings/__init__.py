"""A run's results as data, with each finding's location, fingerprint and priority."""
