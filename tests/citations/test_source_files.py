"""Cited code is found however it is wrapped, but not as the start of a longer expression."""

import pytest

from archlint.citations.source_files import CodeFile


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
