"""Cited code is found however it is wrapped, but not as the start of a longer expression."""

import pytest

from archlint.manifest.citations import CodeCitation
from archlint.source_code.citations.source_files import CodeFile
from archlint.source_code.citations.spans import cited_span, moved_span


@pytest.mark.parametrize(
    ("cited", "edited", "is_found"),
    [
        ('key=f"a-{o.id}",', 'key=f"a-{o.id}-{uuid4()}",', False),
        ('key=f"a-{o.id}",', 'key=f"a-{o.id}{uuid4()}",', False),
        ('key=f"a-{o.id}",', 'key=f"a-{o.id},{uuid4()}",', False),
        ("key: `${o.id}`,", "key: `${o.id}-${Date.now()}`,", False),
        ("key=str(o.id),", "key=str(o.id) + now(),", False),
        ("key=str(o.id),", "key=str(o.id) if first else None,", False),
        ("key=str(o.id),", "key=str(o.id).concat(now()),", False),
        ("key=ids[0],", "key=ids[0][:2],", False),
        ('key=f"a-{o.id}",', 'pay(1, key=f"a-{o.id}", timeout=5)', True),
        ("key: str(o.id),", "pay({key: str(o.id), ...rest})", True),
        (".timeout(5)", "builder().timeout(5).build()", True),
    ],
)
def test_appended_text_is_a_change(cited, edited, is_found):
    (signature,) = CodeFile("a.py", cited.encode()).signatures
    assert any(CodeFile("a.py", edited.encode()).find(signature)) is is_found


def test_an_empty_signature_matches_nothing():
    assert list(CodeFile("a.py", b"pay(order)\n").find("")) == []


@pytest.mark.parametrize(
    ("line", "is_code"),
    [
        ("const base = url.replace(/\\/*$/, '');", True),
        ("const glob = `${'é'}\n  a /* b`;", True),
        ("const base = url; /* until the next release:", False),
        ("/* until the next release:", False),
    ],
)
def test_only_a_real_comment_hides_the_lines_below_it(line, is_code):
    file = CodeFile("a.js", f"{line}\npay(key);\n/* */\n".encode())
    assert any(file.find("pay(key)")) is is_code


@pytest.mark.parametrize(
    ("path", "text"),
    [
        ("a.ts", "const base = url.replace(/\\/*$/, '');\npay(key);"),
        ("a.ts", "const host = /https?:[//]/; pay(key); // pay(other)"),
        ("a.js", "const quote = /'/; pay(key); // pay(other)"),
        ("a.go", "const glob = `\n/*\n`\nfunc f() { pay(key) } /* pay(other) */"),
        ("a.php", "<?php\n$glob = <<<TEXT\n/*\nTEXT;\npay(key); #pay(other)"),
        ("a.rb", 'quotes = %q(""")\npay(key)#pay(other)'),
        ("a.py", "def f():\n    r'''pay(other)'''\n    pay(key)#pay(other)"),
        ("a.kt", "val glob = a /* b\npay(key) // pay(other)"),
    ],
)
def test_literals_and_comments_are_told_apart(path, text):
    code = "".join(CodeFile(path, text.encode()).signatures)
    assert ("pay(key)" in code, "pay(other)" in code) == (True, False)


@pytest.mark.parametrize(
    ("path", "line", "fingerprint"),
    [
        ("a.py", "pay(key)  # once", "5b127e"),
        ("a.py", "pay(key)#once", "99bc8b"),
        ("a.js", "pay(key, /a[//]/);", "0ebebc"),
    ],
)
def test_a_stored_fingerprint_still_matches(path, line, fingerprint):
    file = CodeFile(path, f"before()\n{line}\n".encode())
    citation = CodeCitation(path, 1, 1, fingerprint)
    assert cited_span(file, citation).lines == moved_span(file, citation).lines == range(1, 2)
