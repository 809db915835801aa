"""JSON copies of YAML knowledge files, for faster loading. `make schemas` generates them."""
