"""Propagates request and message rates along calls and topics. Start with `offered_load.py`."""
