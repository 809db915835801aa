"""The tables of node types fit the installed grammars."""

import pytest

from archlint.knowledge.grammars import grammars_by_suffix, roles_of
from archlint.source_code.syntax.parsing import language_for, parse


@pytest.mark.parametrize("suffix", grammars_by_suffix())
def test_each_node_type_exists_in_its_grammar(suffix):
    grammar = grammars_by_suffix()[suffix]
    assert [name for name in roles_of(grammar) if not language_for(grammar).id_for_node_kind(name, True)] == []


@pytest.mark.parametrize("new", [b"", b"    return\n", b"        a()\n        b()\n", b"        (\n"])
def test_a_second_revision_parses_as_it_does_alone(new):
    def shape(node):
        return node.type, node.start_point[0], node.text, list(map(shape, node.children))

    grammar = grammars_by_suffix()["py"]
    old = b"def f():\n    if x:\n        log()\n        return\n    pay()\ndef g():\n    pass\n"
    first = parse("a.py", old, grammar)
    first_shape = shape(first)
    edited = old.replace(b"        return\n", new)
    assert shape(parse("a.py", edited, grammar)) == shape(parse(f"{new.hex()}.py", edited, grammar))
    assert shape(first) == first_shape
