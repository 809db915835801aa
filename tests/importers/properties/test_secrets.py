"""No secret of another tool's file is printed, whatever its form, its place and the style of the file.

The fixtures of each source are written anew: with secrets for a part of their texts, beside what is left, in comments.
"""

from __future__ import annotations

import json
import re
import tomllib
from collections.abc import Iterator
from itertools import cycle
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
import yaml

from archlint.importers import SOURCES
from archlint.importers.importing import importer_of
from archlint.importers.reading.excerpts import excerpt_with_value, safe_excerpt

pytestmark = pytest.mark.tier("ci")

FIXTURES = Path(__file__).parents[3] / "fixtures" / "imports"

S = "zq7kx9"
"""What stands in each secret, and nowhere else."""
FORMS = (
    f"postgres://app:{S}@db:5432/x",
    f"postgres://app:a/{S}@db/x",
    f"postgres://app:a@{S}@db/x",
    f"postgres://app:a@{S}/b@db/x",
    f"postgres://app:a'{S}@db/x",
    f'postgres://app:a"{S}@db/x',
    f"postgres://app:%2F{S}%40@db/x",
    f"postgres://app:a#{S}@db/x",
    f"redis://:a?{S}@cache:6379/0",
    f"mongodb+srv://app:{S}@cluster.example.net/x",
    f"amqps://app:{S}@mq.example.net/v",
    f"https://{S}token@git.example.com/a/b",
    f"app:{S}@tcp(db:3306)/x",
    f"app:{S}@registry.example.com/shop/web:1.2",
    f"jdbc:mysql://db:3306/x?user=app&password={S}",
    f"Server=tcp:db,1433;User Id=sa;Password={S};Encrypt=true",
    f"host=db user=app password={S} dbname=x",
    f"DefaultEndpointsProtocol=https;AccountName=a;AccountKey={S}==;EndpointSuffix=core.windows.net",
    f"Endpoint=sb://bus.servicebus.windows.net/;SharedAccessKeyName=Root;SharedAccessKey={S}=",
    f"https://files.example.net/c?sv=2020&sig={S}",
    f"https://hooks.slack.com/services/T000/B000/{S}",
    f"-p{S}",
    f"mysql -h db -uroot -p{S} shop",
    f"--token={S}",
    f"--password {S}",
    f"curl -u admin:{S} https://api.example.com/x",
    f"redis-cli -a {S} ping",
    f"Authorization: Bearer {S}",
    f"Basic {S}TpwYXNz",
    f"-----BEGIN PRIVATE KEY-----\n{S}\n-----END PRIVATE KEY-----",
    "AKIA" + S.upper() + "ABCDEFGH23",
    f"aws_secret_access_key={S}/K7MDENG",
    f"ghp_{S}ABCDEFabcdef0123456789ABCD",
    f"eyJhbGciOiJIUzI1NiJ9.eyJzdWIi{S}0.{S}",
    f'{{"auths":{{"registry.example.com":{{"auth":"{S}"}}}}}}',
    f'org.apache.kafka.PlainLoginModule required username="a" password="{S}";',
    f"export PASSWORD='a b {S}'",
    f"machine api.example.com login a password {S}",
    f"scott/{S}@db:1521/x",
    f"/password:{S}",
    f"<password>{S}</password>",
    f"--user=admin:{S}",
    f"X-Api-Key: {S}",
    f"-----begin openssh private key-----{S}",
)
STYLES = ("block", "flow", "minified")


class _Loader(yaml.SafeLoader):
    """Reads the short functions of CloudFormation as their long forms."""


def _function(loader: _Loader, suffix: str, node: yaml.Node) -> dict[str, Any]:
    if isinstance(node, yaml.ScalarNode):
        value = loader.construct_scalar(node)
    elif isinstance(node, yaml.SequenceNode):
        value = loader.construct_sequence(node, deep=True)
    else:
        value = loader.construct_mapping(node, deep=True)
    if suffix == "GetAtt" and isinstance(value, str):
        value = value.split(".", 1)
    return {suffix if suffix in ("Ref", "Condition") else f"Fn::{suffix}": value}


_Loader.add_multi_constructor("!", _function)
_Loader.yaml_implicit_resolvers = {
    first: [pair for pair in pairs if "timestamp" not in pair[0]]
    for first, pairs in yaml.SafeLoader.yaml_implicit_resolvers.items()
}


TELLING = frozenset({"apiVersion", "kind", "asyncapi", "openapi", "format_version", "Type", "type", "resourceType"})
"""Keys by which a file is recognised, or a part of it: without their values little of it is read."""


def documents(path: Path) -> list[Any]:
    text = path.read_text()
    if path.suffix == ".toml":
        return [tomllib.loads(text)]
    if path.suffix != ".json":
        return [each for each in yaml.load_all(text, _Loader) if each]
    try:
        return [json.loads(text)]
    except json.JSONDecodeError:  # a value in each line
        return [json.loads(line) for line in text.splitlines()]


def mappings(value: Any) -> Iterator[Any]:
    """The mappings and lists of a tree, from the bottom up."""
    if isinstance(value, dict | list):
        for inner in value.values() if isinstance(value, dict) else value:
            yield from mappings(inner)
        yield value


def salted(found: list[Any], first: int, step: int, forms: Iterator[str]) -> None:
    """Put secrets in place of each `step`th text, and beside the others."""
    number = 0
    for holder in mappings(found):
        entries = list(holder.items() if isinstance(holder, dict) else enumerate(holder))
        texts = [key for key, value in entries if not isinstance(value, dict | list) and key not in TELLING]
        for key in texts:
            number += 1
            if number % step == first:
                holder[key] = next(forms)
        if texts and isinstance(holder, dict):
            holder["MasterUserPassword"] = S
            holder["notes"] = [next(forms) for _ in range(4)]


def as_toml(value: Any) -> str:
    if isinstance(value, dict):
        return "{" + ", ".join(f"{key} = {as_toml(inner)}" for key, inner in value.items()) + "}"
    return f"[{', '.join(map(as_toml, value))}]" if isinstance(value, list) else json.dumps(value)


def written(folder: Path, fixture: Path, found: list[Any], style: str) -> Path:
    if fixture.suffix == ".toml":
        file = folder / fixture.name
        file.write_text("".join(f"{key} = {as_toml(value)}  # once {S}\n" for key, value in found[0].items()))
        return file
    if style == "minified":
        text = "\n---\n".join(json.dumps(each, separators=(",", ":")) for each in found)
    else:
        text = yaml.safe_dump_all(found, sort_keys=False, default_flow_style=style == "flow", width=1_000_000)
        if style == "block":
            text = re.sub(r"^([ -]*[\w-]+: *[\w-]*)$", rf"\1  # once {S}", text, flags=re.MULTILINE)
    file = folder / f"{fixture.stem}{'.json' if text[0] == '{' else '.yaml'}"
    file.write_text(text)
    return file


def fixtures(source: str) -> list[Path]:
    """The files of a source that have a draft beside them, the one that says most first."""
    found = (path for path in (FIXTURES / source).iterdir() if path.suffix in (".yaml", ".json", ".toml"))
    drafted = [path for path in found if draft_of(path).exists()]
    return sorted(drafted, key=lambda path: (path.stat().st_size > 6_000, -path.stat().st_size))


def draft_of(path: Path) -> Path:
    return path.parent / f"{path.stem}.draft.yaml"


def leaks(texts: dict[str, str]) -> list[str]:
    return [
        f"{what}: {line.strip()[:200]}"
        for what, text in texts.items()
        for line in text.splitlines()
        if S in line.lower()
    ]


OF_FILES = [source for source in SOURCES if not importer_of(source).feeds and source != "procfile"]
"""The others expand folders or have only commands, and have tests of their own."""


def test_no_secret_of_a_procfile_is_printed(tmp_path: Path, printed: Any) -> None:
    commands = cycle(["gunicorn shop --workers 1", "celery -A shop worker", "bundle exec sidekiq"])
    forms = [form for form in FORMS if "\n" not in form]
    lines = [f"job{number}: WORD={S} {next(commands)} {form}  # once {S}" for number, form in enumerate(forms)]
    file = tmp_path / "Procfile"
    file.write_text("\n".join([f"web: WORD={S} gunicorn shop", *lines]))
    texts = printed("procfile", file)
    assert any("job1" in text for text in texts.values())
    assert leaks(texts) == []


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("style", STYLES)
@pytest.mark.parametrize("source", OF_FILES)
def test_no_secret_is_printed(source: str, style: str, tmp_path: Path, printed: Any) -> None:
    """All forms, in place of a third of the texts of a file and beside them; another third in each style."""
    path = fixtures(source)[0]
    found = documents(path)
    forms = cycle(FORMS)
    salted(found, STYLES.index(style), len(STYLES), forms)
    file = written(tmp_path, path, found, style)
    assert file.read_text().count(S) > 30
    assert leaks(printed(source, file, draft_of(path))) == []


@pytest.mark.tier("ci", one_in=20)
@pytest.mark.parametrize("offset", range(9))
@pytest.mark.parametrize("source", OF_FILES)
def test_no_secret_is_printed_from_any_place(source: str, offset: int, tmp_path: Path, printed: Any) -> None:
    forms = cycle(FORMS)
    styles = cycle(STYLES)
    for path in fixtures(source):
        # The forms and styles advance through all offsets, so the cases together try each of them.
        for first in range(9):
            found = documents(path)
            salted(found, first, 9, forms)
            style = next(styles)
            if first == offset:
                file = written(tmp_path, path, found, style)
                assert leaks(printed(source, file, draft_of(path))) == []


@pytest.mark.parametrize("source", OF_FILES)
def test_an_excerpt_shows_what_a_finding_points_at_and_nothing_else(source: str, printed: Any) -> None:
    path = fixtures(source)[0]
    text = path.read_text().split("\n")
    report = printed(source, path)["full"]
    header = r"^\S.*?:(\d+):(\d+): (?:error|warning|info) .*\n"
    blocks = re.findall(header + r"(?:  .*\n)+?  (\d+) \| (.*)\n *\| ( *)(\^+)$", report, re.MULTILINE)
    assert re.search(header, report, re.MULTILINE)
    assert len(blocks) == len(re.findall(r"^ *\d+ \| ", report, re.MULTILINE))
    for row, column, number, line, indent, carets in blocks:
        assert not re.fullmatch(r"[\w\"'./-]+", line.strip())
        assert number == row
        assert line == indent + line.strip()
        assert line.strip().startswith(text[int(row) - 1][int(column) - 1 :][: len(carets)])


@pytest.mark.parametrize(
    ("text", "seen"),
    [
        ("Timeout", "Timeout"),
        ('"MemorySize"', '"MemorySize"'),
        ('"Order Service"', '"Order Service"'),
        ("AWS::SQS::Queue", "AWS::SQS::Queue"),
        ("'lamps/{id}/measured'", "'lamps/{id}/measured'"),
        ("details.svc.cluster.local:9080/*", "details.svc.cluster.local:9080/*"),
        ("DATABASE_URL=postgres://me:x@db", "DATABASE_URL"),
        ('"--maxmemory=1gb"', '"--maxmemory'),
        ("--maxmemory 1gb --requirepass x", "--maxmemory"),
        ("-phunter2", "-p"),
        ("mysql -h db -phunter2", "mysql"),
        ("postgres://me:hunter2@db/x", ""),
        ("me:hunter2@db", ""),
        ("aHVudGVyMg==", ""),
        ("ghp_0123456789abcdef", ""),
        ("|\n  hunter2", ""),
        ("", ""),
    ],
)
def test_what_an_excerpt_may_show(text: str, seen: str) -> None:
    assert safe_excerpt(text) == seen


@pytest.mark.parametrize(
    ("key", "rest", "seen"),
    [
        ("replicas", ": 1  # password: x", "replicas: 1"),
        ("memory", ': "512Mi", token: x', 'memory: "512Mi"'),
        ("multi_az", "  = false\n", "multi_az  = false"),
        ('"replicas"', ": 1}", '"replicas": 1'),
        ('"password"', ": 1234}", ""),
        ("image", ": hunter2", ""),
        ("code", ": 48151623", ""),
        ("code", ": 12 monkeys", ""),
        ("password", ": 1234", ""),
        ("-p", "=1234", ""),
        ("name", ": web  # hunter2", "name: web"),
        ("runtime", ' = "nodejs16.x"\n', 'runtime = "nodejs16.x"'),
        ('"Runtime"', ': "nodejs16.x", "Pin": "x"}', '"Runtime": "nodejs16.x"'),
        ("name", ": web-hunter2", ""),
        ("name", ": web hunter2", ""),
        ("name", ": ghp_0123456789abcdef", ""),
        ("password", ": web", ""),
        ("web", ":\n  image: web", ""),
        ('module "db"', " {", 'module "db"'),
        ("node:16", " AS build", "node:16"),
    ],
)
def test_an_excerpt_shows_a_value_only_if_it_is_a_figure_or_printed(key: str, rest: str, seen: str) -> None:
    origin: Any = SimpleNamespace(file=SimpleNamespace(text=key + rest), start=0, end=len(key))
    assert excerpt_with_value(origin, {"web", "nodejs16.x", "ghp_0123456789abcdef"}) == seen
