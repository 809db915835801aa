"""Renders the results of analysis commands as text and JSON. schemas/answers.schema.json describes the JSON."""
