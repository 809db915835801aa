"""What a run has found, as data, with the place, identity and priority of each finding."""
