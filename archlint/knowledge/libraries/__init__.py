"""Where servers, workers, pools, clients and proxies are configured, and their defaults. One file per language."""
