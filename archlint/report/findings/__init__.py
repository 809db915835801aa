"""Renders findings in each output format, such as text, JSON, SARIF and Markdown."""
