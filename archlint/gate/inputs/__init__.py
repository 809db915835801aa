"""`gate` compares the manifests, and beside them the deployment files that no manifest reads or leaves out."""
