"""Builds Terraform plans in JSON."""


def refers(*texts):
    return {"references": list(texts)}


def plan(*resources, module=None):
    """Each resource is its address, its values and its expressions. `module` has the inputs of `module.m`."""
    listed, root, inner = [], [], []
    for address, values, expressions in resources:
        type, name = address.partition("[")[0].split(".")[-2:]
        listed.append({"address": address, "type": type, "name": name, "values": values})
        configured = {"address": f"{type}.{name}", "expressions": expressions}
        (inner if address.startswith("module.") else root).append(
            configured | {"for_each_expression": expressions.get("for_each")}
        )
    calls = {"m": {"expressions": module, "module": {"resources": inner}}}
    return {
        "format_version": "1.2",
        "planned_values": {"root_module": {"resources": listed}},
        "configuration": {"root_module": {"resources": root, "module_calls": calls}},
    }
