"""Renders a review of systems as a single HTML page that works offline."""
