"""Models of Terraform registry modules, reduced to the resources a draft needs. Modules are never downloaded.

A `known` block's labels are the module's addresses in lower case, where `//*` matches all its folders. Its body is an
HCL module, with three differences:

- An input that is neither passed nor declared is null, so only inputs with a different default are declared.
- `all_attributes = MAP` adds the map's entries to a block as attributes, because most inputs use the provider's names.
- An undeclared output is an address of the first resource.

A `likely` block matches any other module whose source ends in the words of one of its labels.

An empty body means the module runs and stores nothing. Each file's header lists the commits of the real
modules that `tools/stand_ins.py` compared it with.
"""
