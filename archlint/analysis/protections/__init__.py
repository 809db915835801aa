"""The stated facts that take a finding of the three risks away, and the ways in which each can fall short.

There is one list for each risk. It judges nothing: the pages of the checks show it, and `fixtures/protections/` has a
manifest for each protection and for each of its gaps. One function for each risk holds a protection against the cause.
It gives a `Shortfall` where the protection does not suffice, and the finding then stays and says why.
"""
