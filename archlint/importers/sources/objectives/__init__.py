"""Imports OpenSLO, Sloth and Pyrra files as flows with SLOs."""
