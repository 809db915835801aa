"""The built-in technologies, with their limits and behaviours. Each has one YAML file."""
