"""Formatting leaves a definition's tokens as they are, and any other edit changes them."""

import pytest

from archlint.knowledge.grammars import grammar_of
from archlint.source_code.syntax.differences import keeps_statements
from archlint.source_code.syntax.modules import parsed_module


def module_of(file, text):
    return parsed_module(file, text, grammar_of(file))


@pytest.mark.parametrize(
    ("file", "old", "new", "is_same"),
    [
        ("a.py", "x = f('it\\'s', a + b)", 'x = f(\n    "it\'s",  # why\n    (a + b),\n)', True),
        ("a.py", "def f():\n    return 1", 'def f():\n    """One."""\n    return 1', True),
        ("a.ts", "const f = x => { if (x) g() }", "const f = (x) => {\n  if (x) {\n    g();\n  }\n};", True),
        ("a.go", "package a; func f() { g(a, b) }", "package a\nfunc f() {\n\tg(\n\t\ta,\n\t\tb,\n\t)\n}", True),
        ("a.py", "x = (a + b) * c", "x = a + b * c", False),
        ("a.py", "x = (a,)", "x = (a)", False),
        ("a.py", "x = 'a b'", "x = 'ab'", False),
        ("a.py", "x = 'a'", "x = a", False),
        ("a.py", "x = f'{a}'", "x = '{a}'", False),
        ("a.py", "def f():\n  if a:\n    b()\n    c()", "def f():\n  if a:\n    b()\n  c()", False),
        ("a.py", "@retry(3)\ndef f(): g()", "@retry(4)\ndef f(): g()", False),
        ("a.js", "const f = () => g()", "const f = () => { g() }", False),
        ("a.js", "const x = g()", "const x = g", False),
        ("a.go", "package a; func f() { defer g() }", "package a; func f() { g() }", False),
        ("a.rb", "def f\n  run(<<~SQL)\n    a\n  SQL\nend", "def f\n  run(<<~SQL)\n    b\n  SQL\nend", False),
    ],
)
def test_tokens(file, old, new, is_same):
    (before,) = module_of(file, old).definitions
    (after,) = module_of(file, new).definitions
    assert (before.tokens == after.tokens) is is_same


@pytest.mark.parametrize(
    ("body", "is_kept"),
    [
        ("claim(\n        key,\n    ); send(key); log(2)", True),
        ("send(key); claim(key); log(1)", False),
        ("claim(key); release(key); send(key); log(1)", False),
        ("claim(key); log(1)", False),
    ],
)
def test_cited_statements_must_stay_together(body, is_kept):
    old = module_of("a.py", "def f(key):\n    claim(key)\n    send(key)\n    log(1)")
    assert keeps_statements(old, [1, 2], module_of("a.py", f"def f(key):\n    {body}")) is is_kept
