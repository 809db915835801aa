"""Renders reference pages and listings for checks, laws and technologies."""
