"""PAT: checks for design patterns that are missing a required part."""
