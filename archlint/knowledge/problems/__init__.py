"""Production problems as data: scaling problems, common failure modes and severity levels."""
