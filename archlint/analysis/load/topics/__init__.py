"""Computes a topic's inflow, the rate its consumers must sustain and their allowed lag. Finds dead letter queues."""
