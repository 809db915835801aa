"""Live manifests and `--from`: imports deployment files, checks them, and moves each finding to its source line."""
