"""What is spread or merged over a cited number or key decides it, or needs a review if it can't be evaluated."""

import pytest

from archlint.source_code.readers.outcomes import Standing
from tests.support.code_edits import READERS, query_at, timeout_readers, verifier_for

HOLDS, UNKNOWN, BROKEN = Standing
FRAMES = {
    "js": ("async function f(order, extra, fast) {\nlet o = OPTIONS; LATER;\nawait http.post(url, body, o);\n}", 2),
    "py": ("def f(order, extra, fast):\n    o = OPTIONS\n    LATER\n    http.post(url, **o)\n", 2),
    "rb": ("def f(order, extra, fast)\no = OPTIONS\nLATER\nhttp.post(url, **o)\nend", 2),
    "php": ("<?php function f($order, $extra, $fast) {\n$o = OPTIONS; LATER;\n$http->post($url, $o);\n}", 2),
}
"""In the tables, `@` is the cited entry, and `%` is the same entry with another value."""
ENTRIES = {
    "js": ("timeout: 5000", "timeout: 60000", "idempotencyKey: order.id", "idempotencyKey: randomUUID()"),
    "py": ("'timeout': 5", "'timeout': 60", "'idempotency_key': order.id", "'idempotency_key': uuid4()"),
    "rb": ("timeout: 5", "timeout: 60", "idempotency_key: order.id", "idempotency_key: SecureRandom.uuid"),
    "php": ("'timeout' => 5", "'timeout' => 60", "'idempotency_key' => $order->id", "'idempotency_key' => uniqid()"),
}
MERGES = [
    ("js", "{@, ...extra}", "", UNKNOWN),
    ("js", "{@, ...load()}", "", UNKNOWN),
    ("js", "{@, ...defaults()}", "", UNKNOWN),
    ("js", "{@, ...(extra ?? {})}", "", UNKNOWN),
    ("js", "{@, ...(fast && extra)}", "", UNKNOWN),
    ("js", "{@, ...{...extra}}", "", UNKNOWN),
    ("js", "{...extra, @}", "", HOLDS),
    ("js", "{@, ...{a: 1}}", "", HOLDS),
    ("js", "{@, agent: {...extra}}", "", HOLDS),
    ("js", "{@, ...(fast ? {a: 1} : undefined)}", "", HOLDS),
    ("js", "{@, ...(fast && order.big && {a: 1})}", "", HOLDS),
    ("js", "{@, ...(order.size > 1 && {a: 1})}", "", HOLDS),
    ("js", "{@, ...{%}}", "", BROKEN),
    ("js", "{@, ...(fast && {%})}", "", BROKEN),
    ("js", "Object.assign({@}, extra)", "", UNKNOWN),
    ("js", "Object.assign({}, extra, {@})", "", HOLDS),
    ("js", "_.merge({@}, extra)", "", UNKNOWN),
    ("js", "_.defaults(extra, {@})", "", UNKNOWN),
    ("js", "_.defaults({@}, {%})", "", HOLDS),
    ("js", "tools.blend({@}, extra)", "", UNKNOWN),
    ("js", "{@}", "o = {...o, ...extra}", UNKNOWN),
    ("js", "{@}", "Object.assign(o, extra)", UNKNOWN),
    ("js", "{@}", "const p = Object.assign(o, extra)", UNKNOWN),
    ("js", "{@}", "Object.assign(o, {a: 1})", HOLDS),
    ("js", "{@}", "Object.assign(o, {%})", BROKEN),
    ("js", "{@}", "Object.assign(extra, o)", HOLDS),
    ("js", "{@}", "_.merge(o, extra)", UNKNOWN),
    ("js", "{@}", "_.defaults(o, extra)", HOLDS),
    ("js", "{@}", "tools.blend(o, extra)", UNKNOWN),
    ("js", "{@}", "for (const [k, v] of Object.entries(extra)) o[k] = v", UNKNOWN),
    ("js", "{@}", "Object.keys(extra).forEach(k => { o[k] = extra[k] })", UNKNOWN),
    ("py", "{@, **extra}", "", UNKNOWN),
    ("py", "{**extra, @}", "", HOLDS),
    ("py", "{@} | extra", "", UNKNOWN),
    ("py", "extra | {@}", "", HOLDS),
    ("py", "{@} | {%}", "", BROKEN),
    ("py", "dict({@}, **extra)", "", UNKNOWN),
    ("py", "{@, **({'a': 1} if fast else {})}", "", HOLDS),
    ("py", "{@}", "o.update(extra)", UNKNOWN),
    ("py", "{@}", "o.update(**extra)", UNKNOWN),
    ("py", "{@}", "if fast: o.update(extra or {})", UNKNOWN),
    ("py", "{@}", "o.update(a=order.size)", HOLDS),
    ("py", "{@}", "o.update({%})", BROKEN),
    ("py", "{@}", "o |= extra", UNKNOWN),
    ("py", "{@}", "for k, v in extra.items(): o[k] = v", UNKNOWN),
    ("py", "{@}", "for k, v in extra.items(): o.setdefault(k, v)", HOLDS),
    ("rb", "{@, **extra}", "", UNKNOWN),
    ("rb", "{@}.merge(extra)", "", UNKNOWN),
    ("rb", "{@}.deep_merge(extra)", "", UNKNOWN),
    ("rb", "{@}.merge(%)", "", BROKEN),
    ("rb", "extra.merge(@)", "", HOLDS),
    ("rb", "{@}.reverse_merge(extra)", "", HOLDS),
    ("rb", "{@}.reverse_merge(%)", "", HOLDS),
    ("rb", "extra.reverse_merge(@)", "", UNKNOWN),
    ("rb", "{@}", "o.merge!(extra)", UNKNOWN),
    ("rb", "{@}", "o.deep_merge!(extra)", UNKNOWN),
    ("rb", "{@}", "o.reverse_merge!(%)", HOLDS),
    ("rb", "{@}", "o.merge!(%)", BROKEN),
    ("php", "[@, ...$extra]", "", UNKNOWN),
    ("php", "array_merge([@], $extra)", "", UNKNOWN),
    ("php", "array_replace_recursive([@], $extra)", "", UNKNOWN),
    ("php", "array_merge($extra, [@])", "", HOLDS),
    ("php", "array_replace([@], [%])", "", BROKEN),
    ("php", "[@] + $extra", "", HOLDS),
    ("php", "$extra + [@]", "", UNKNOWN),
    ("php", "[@]", "$o += $extra", HOLDS),
]


def standing_of(before, after, place, readers):
    return verifier_for(before, after).compare(query_at(before, place, readers)).standing


@pytest.mark.tier("ci")
@pytest.mark.parametrize("kind", ["number", "key"])
@pytest.mark.parametrize(("suffix", "options", "later", "expected"), MERGES)
def test_adding_a_merge(kind, suffix, options, later, expected):
    frame, line = FRAMES[suffix]
    entry, other = ENTRIES[suffix][:2] if kind == "number" else ENTRIES[suffix][2:]
    readers = timeout_readers(5) if kind == "number" else READERS["key"]

    def files(options, later):
        code = frame.replace("OPTIONS", options).replace("LATER", later)
        return {f"a.{suffix}": code.replace("@", entry).replace("%", other)}

    plain = files("[@]" if suffix == "php" else "{@}", "")
    merged = files(options, later)
    assert standing_of(plain, merged, f"a.{suffix}:{line}", readers) is expected
    if expected is UNKNOWN:  # one that is already there asks nothing
        renamed = {path: code.replace("url", "address") for path, code in merged.items()}
        assert standing_of(merged, renamed, f"a.{suffix}:{line}", readers) is HOLDS


HEADERS = "function f(order, extra, fast) {\nhttp.post(url, body, { headers: { 'Idempotency-Key': order.id } })\n}"
OPTIONS = "{ headers: { 'Idempotency-Key': order.id } }"
FIELD = "function f(extra) {\nconst o = { timeout: 5000 };\nhttp.get(url, { timeout: o.timeout })\n}"
CONSTANT = "\nconst O = { timeout: 5000 };\nfunction f() { http.get(url, O) }"
KEYWORD = "def f(extra):\n    http.get(url, timeout=5)\n"
CLIENT = "def f(extra):\n    client = Client(timeout=5)\n    client.get(url)\n"
SHARED = "\nconst client = axios.create({ timeout: 5000 });\nfunction f(extra) { client.get(url) }"
RELAYED = "def f(extra)\nrelay(timeout: 5)\nend\ndef relay(timeout:)\nhttp.get(url, timeout: timeout)\nend"
JAVA = """class A { void f(Order order, Map extra) { var h = new HashMap();
h.put("Idempotency-Key", order.id);
http.post(url, h); } }"""
GO = """package a; func f(order Order, extra Map) { h := map[string]string{
"Idempotency-Key": order.ID}
http.Post(url, h) }"""


@pytest.mark.parametrize(
    ("suffix", "code", "old", "new", "expected"),
    [
        ("js", HEADERS, "id } }", "id }, ...extra }", UNKNOWN),
        ("js", HEADERS, "id } }", "id, ...extra } }", UNKNOWN),
        ("js", HEADERS, "id } }", "id }, ...(fast && { headers: {} }) }", BROKEN),
        ("js", HEADERS, "body", "{ ...body, ...extra }", HOLDS),
        ("js", HEADERS, OPTIONS, f"merge({OPTIONS}, {{ headers: {{ a: 1 }} }})", HOLDS),
        ("js", HEADERS, OPTIONS, f"merge({OPTIONS}, {{ headers: extra }})", UNKNOWN),
        ("js", HEADERS, OPTIONS, f"Object.assign({OPTIONS}, {{ headers: {{ a: 1 }} }})", BROKEN),
        ("js", FIELD, "5000 }", "5000, ...extra }", UNKNOWN),
        ("js", FIELD, "{ timeout: 5000", "{ ...extra, timeout: 5000", HOLDS),
        ("js", FIELD, "5000 };", "5000 }; Object.assign(o, { timeout: 9 });", BROKEN),
        ("js", CONSTANT, "5000 };", "5000 };\nObject.assign(O, load());", UNKNOWN),
        ("js", CONSTANT, "url, O)", "url, { ...O, ...load() })", UNKNOWN),
        ("py", KEYWORD, "=5", "=5, **extra", HOLDS),  # a second `timeout` would be a TypeError
        ("py", CLIENT, "(url)", "(url, **extra)", UNKNOWN),
        ("js", SHARED, "get(url)", "get(url, { ...extra })", UNKNOWN),
        ("js", SHARED.replace("get(url", "post(url, body"), "body", "body, { a: 1, ...extra }", UNKNOWN),
        ("js", SHARED.replace("get(url", "post(url, { json }"), "json", "json, ...extra", UNKNOWN),
        ("js", SHARED.replace("get(url", "request({ url }"), "url", "url, ...extra", UNKNOWN),
        ("js", SHARED.replace("get(url", "post(url, { a }"), "{ a }", "{ a, ...extra }", HOLDS),
        ("js", SHARED, "get(url)", "get(url, { params: { ...extra }, ...{ a: 1 } })", HOLDS),
        ("js", SHARED.replace("(url", "(url, { ...extra }"), "url", "address", HOLDS),
        ("rb", RELAYED, ": 5)", ": 5, **extra)", UNKNOWN),
        ("rb", RELAYED, "(timeout: 5", "(**extra, timeout: 5", HOLDS),
        ("java", JAVA, "id);", "id); h.putAll(extra);", UNKNOWN),
        ("java", JAVA, "Map();", "Map(); h.putAll(extra);", HOLDS),
        ("go", GO, "ID}", "ID}\nmaps.Copy(h, extra)", UNKNOWN),
        ("go", GO, "ID}", "ID}\nfor k, v := range extra { h[k] = v }", UNKNOWN),
    ],
)
def test_nested_and_indirect_options(suffix, code, old, new, expected):
    readers = timeout_readers(5) if "timeout" in code else READERS["key"]
    path = f"a.{suffix}"
    assert old in code
    assert standing_of({path: code}, {path: code.replace(old, new)}, f"{path}:2", readers) is expected


@pytest.mark.parametrize(("tuned", "expected"), [("{ timeout: 9 }", BROKEN), ("{ a: 1 }", HOLDS), ("load()", UNKNOWN)])
def test_a_spread_from_an_unchanged_file_is_evaluated(tuned, expected):
    code = "import { tuned } from './tuned';\nfunction f() { http.get(url, { timeout: 5000 }) }"
    before = {"a.js": code, "tuned.js": f"export const tuned = {tuned};"}
    after = before | {"a.js": code.replace("5000", "5000, ...tuned")}
    assert standing_of(before, after, "a.js:2", timeout_readers(5)) is expected
