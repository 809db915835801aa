"""Builds the parts of a finding that several check families share: severity, harm, assumptions and evidence."""
