"""LAW checks on how load balancers and connection poolers affect requests and connections."""
