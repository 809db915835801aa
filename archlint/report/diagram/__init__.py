"""Draws system diagrams as SVG, with a layered layout in pure Python.

- If two components have several calls between them, the one that requests depend on most is drawn. A call with a
  fallback is drawn as declared, with a dotted line to each component that replaces its target.
- Lines of the same kind from one caller share a trunk. Lines of the same kind to one component merge, and never branch
  from that junction to another component. A cycle's back edge is routed separately.
- No line leads to a host. A host is drawn as a frame around its components, unless a team frames them. In that case, a
  note lists what it runs.
- A long name is shortened by dropping the leading words it shares with others, or its middle.
- Groups that don't fit on a screen are arranged in a grid, and each lists the groups it calls. A group with more than
  half of all components is split by namespace, chart or module, or by the call graph if there are no deployment files.
"""
