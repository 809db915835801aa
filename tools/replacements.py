"""Writes archlint/knowledge/replacements.tsv: the attributes whose change replaces a store of stores.tsv.

    python -m tools.replacements SOURCE...

A source is the folder `cfnlint` of the package cfn-lint, a git repository of Terraform's provider for Google or Azure,
or the program of its provider for AWS (`terraform-provider-aws_vVERSION`). The rows of types that no source has stay as
they are. What replaces a store only for some values is listed by hand, in replacing_values.tsv.
"""

from __future__ import annotations

import json
import re
import subprocess
import sys
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

from archlint.knowledge.parsing import rows_of

TABLE = Path(__file__).parents[1] / "archlint" / "knowledge" / "replacements.tsv"
HEADING = """\
# Attributes whose change replaces a store. Made by tools/replacements.py: do not edit.
# exact: any change does. stated: only from one stated value to another, for what is left out has a value too.
# loose: as stated, and the provider takes another spelling for the same.
# type\texact\tstated\tloose\tsource
"""
ALWAYS = {"AWS::DynamoDB::Table": "KeySchema", "AWS::DynamoDB::GlobalTable": "KeySchema"}
"""The schemas call these conditional, for their order may change. Another key always replaces the table."""

_TOKEN = re.compile(r'//[^\n]*|`[^`]*`|"(?:[^"\\\n]|\\.)*"|\'(?:[^\'\\]|\\.)\'|[{}]')
_KEY = r'"(\w+)":\s*'
_OPENS = re.compile(_KEY + r"(?:&\w+\.Schema)?$")
_OF_AZURE = re.compile(_KEY + r"commonschema\.(Location|ResourceGroupName|\w+(?<!Without)ForceNew)\(")
Attributes = dict[str, str]


def of_cloudformation(package: Path, types: list[str]) -> Iterator[tuple[str, Attributes, str]]:
    schemas = package / "data" / "schemas"
    names = json.loads((schemas / "providers" / "us-east-1.json").read_text())
    release = next(package.parent.glob("cfn_lint-*")).name.removesuffix(".dist-info").replace("_", "-")
    for type in filter(names.__contains__, types):
        schema = json.loads((schemas / "resources" / f"{names[type]}.json").read_text())
        paths = (path.removeprefix("/properties/") for path in schema.get("createOnlyProperties", ()))
        attributes = [path.replace("/", ".") for path in (*paths, ALWAYS.get(type)) if path and "*" not in path]
        yield type, dict.fromkeys(attributes, "exact"), f"createOnlyProperties in {release}"


def of_provider(repository: Path, types: list[str]) -> Iterator[tuple[str, Attributes, str]]:
    def git(*words: str) -> str:
        return subprocess.run(["git", "-C", str(repository), *words], capture_output=True, text=True).stdout

    files = git("ls-tree", "-r", "--name-only", "HEAD").split("\n")
    commit = git("rev-parse", "--short=10", "HEAD")
    by_name = {Path(path).name: path for path in files if not path.startswith("vendor/")}
    for type in types:
        provider, _, rest = type.partition("_")
        name = {"google": f"resource_{rest}.go", "azurerm": f"{rest}_resource.go"}.get(provider, "")
        if (path := by_name.get(name)) and (attributes := forced(git("show", f"HEAD:{path}"))):
            yield type, attributes, f"ForceNew in hashicorp/terraform-provider-{provider}@{commit.strip()} {path}"


def of_program(program: Path, types: list[str]) -> Iterator[tuple[str, Attributes, str]]:
    from tools.provider_plans import Provider
    from tools.provider_trials import Trials

    with closing(Provider(program)) as provider:
        for type in filter(provider.schemas.__contains__, types):
            try:
                trials = Trials(provider.plan, type, provider.block(type))
            except ValueError as error:
                print(f"{type} is left out: {error}", file=sys.stderr)
                continue
            yield type, trials.replacing(), f"plans of {program.name.replace('_v', ' ')}"
            for name, reason in trials.refused.items():
                print(f"{type}.{name} is left out: {reason}", file=sys.stderr)


def forced(source: str) -> Attributes:
    """The attributes of the schemas in a file of Go that have `ForceNew`, with the names of their blocks."""
    found: Attributes = {}
    names = [""]
    texts = [""]
    end = 0
    for token in _TOKEN.finditer(source):
        texts[-1] += source[end : token.start()]
        end = token.end()
        if token[0] == "{":
            opens = _OPENS.search(texts[-1][-200:])
            names.append(opens[1] if opens else "")
            texts.append("")
        elif token[0] == "}":
            path = [name for name in names if name]
            text = texts.pop()
            if names.pop() and (how := _how(text, is_nested=len(path) > 1)):
                found[".".join(path)] = how
            found |= {".".join([*path, own[1]]): "loose" for own in _OF_AZURE.finditer(text)}
        elif token[0].startswith('"'):
            texts[-1] += token[0]
    return found


def _how(fields: str, *, is_nested: bool) -> str | None:
    """`ForceNew` of a list of blocks is only about their number; their own attributes have it too."""
    is_blocks = re.search(r"Elem:\s*&\w+\.Resource", fields) and "TypeSet" not in fields
    if not re.search(r"ForceNew:\s*true", fields) or is_blocks:
        return None
    if "DiffSuppressFunc" in fields or "StateFunc" in fields:
        return "loose"
    return (
        "stated"
        if is_nested or re.search(r"(?:Computed|Required):\s*true|Default:\s*(?!\s|false)", fields)
        else "exact"
    )


def main(sources: list[Path]) -> None:
    types = [type for row in rows_of("stores.tsv") for type in row[0].split()]
    rows = {row[0]: row for row in rows_of(TABLE.name)}
    for source in sources:
        read_folder = of_cloudformation if source.name == "cfnlint" else of_provider
        read = of_program if source.is_file() else read_folder
        for type, attributes, origin in read(source, types):
            groups = (
                sorted(name for name in attributes if attributes[name] == how) for how in ("exact", "stated", "loose")
            )
            rows[type] = [type, *(" ".join(group) or "-" for group in groups), origin]
    TABLE.write_text(HEADING + "".join("\t".join(rows[type]) + "\n" for type in sorted(rows) if type in types))


if __name__ == "__main__":
    main([Path(name) for name in sys.argv[1:]])
