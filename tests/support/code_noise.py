"""Edits of source code that change no behaviour: comments that mention settings, and newer syntax."""

from archlint.knowledge.languages import language_of

_C_COMMENTS = ("// {}", "/* {} */", "/*\n{}\n*/", "/**\n * {}\n */")
COMMENTS = {
    "python": ("# {}", '"""\n{}\n"""'),
    "ruby": ("# {}", "=begin\n{}\n=end"),
    "elixir": ("# {}",),
    "javascript": _C_COMMENTS,
    "go": _C_COMMENTS,
    "jvm": _C_COMMENTS,
    "dotnet": _C_COMMENTS,
}
# Each has syntax that is newer than Python 3.11 or than a grammar, and literals that hold the marks of comments.
NEWER_SYNTAX = {
    "python": """\
type Row[T = int] = dict[str, T]
def first[T = int](rows: list[T]) -> T:
    try:
        return t"{rows["#"]}"
    except KeyError, IndexError:
        raise
lazy import json
""",
    "ruby": """\
def forward(...) = target(...)
in_order = [2, 1].sort_by { it } in [Integer => least, *]
banner = <<~TEXT
=begin #
TEXT
""",
    "javascript": """\
import defer * as later from "./later";
await using handle = open();
const trimmed = path.replace(/\\/*$/, '').split(/['"]/v);
const globs = `
/* é 🙂
`;
""",
    "go": """\
type Set[T comparable] = map[T]struct{}
var age = new(1 + 2)
const globs = `
/*
`
""",
    "jvm": '''\
import module java.base;
record Glob(String text) { static String ALL = """
  /*
  """; int of(Object o) { return o instanceof Glob(var _) ? 1 : 0; } }
''',
    "dotnet": """\
static class More { extension(string text) { public bool IsEmpty => text is []; } }
class Globs { string all = @"
/*
"; }
""",
}


def with_comments(path, text, words):
    """Return code with comments of each kind above it, below it, and at the end of each line."""
    styles = COMMENTS.get(language_of(path).name)
    if not styles:
        return text
    remark = " ".join(f"{word}: 50, {word} = 50, {word}(50), it's" for word in words)
    comments = "".join(f"{style.format(remark)}\n" for style in styles)
    lines = "".join(f"{line} {styles[0].format(remark)}\n" for line in text.splitlines())
    return comments + lines + comments


def with_newer_syntax(path, text, _words):
    syntax = NEWER_SYNTAX.get(language_of(path).name, "")
    return f"{syntax}{text}\n{syntax}" if syntax else text


EDITS = (with_comments, with_newer_syntax)
