"""Settings are read from code as its language means them, whatever its comments, strings and layout are."""

import json
from pathlib import Path

import pytest
import yaml

from archlint.importers.sources.applications import settings_to_fields
from archlint.importers.sources.applications.application import LibraryUse
from archlint.importers.sources.applications.call_sites import topics_of
from archlint.importers.sources.applications.figures import LibraryValues, reader_of
from archlint.knowledge.libraries.building import languages
from tests.support.code_noise import EDITS

FILES = {
    "python": ("app.py", "requirements.txt", "{}"),
    "ruby": ("app.rb", "Gemfile.lock", "{}"),
    "node": ("app.ts", "package.json", "{}"),
    "go": ("main.go", "go.mod", "package main\nfunc main() {{\n{}\n}}"),
    "java": ("App.java", "pom.xml", "class App {{ void run() {{\n{}\n}} }}"),
    "dotnet": ("App.cs", "App.csproj", "{}"),
    "elixir": ("config/runtime.exs", "mix.exs", "{}"),
}
LIBRARIES = {library.id: library for name in FILES for library in languages()[name].libraries}
COMPOSE = "services: {web: {build: ., ports: ['80:80'], environment: {SIZE: '40', TOPIC: orders}}}"


@pytest.fixture
def use_in(searched, monkeypatch):
    """Returns a use of a library in an application with these files."""
    applications = []
    monkeypatch.setattr(settings_to_fields, "uses_of", lambda application: applications.append(application) or ())

    def use(library, files):
        dependencies = FILES[library.language][1]
        searched({"compose.yaml": COMPOSE, "Dockerfile": "FROM scratch\nCMD /app", dependencies: ""} | files)
        return LibraryUse(applications[-1], library, applications[-1].program.origin)

    return use


def values_of(use):
    """Return each setting's text by its place and name, where None is unknown."""
    values = {
        (place, setting.name): reader_of(place)(use)(setting)
        for place in use.library.reads
        for setting in use.library.settings
    }
    return {key: value.text if value.is_known else None for key, value in values.items() if value}


def python_call(constructor, keys):
    nested = {}
    for first, _, rest in (key.partition(".") for key in keys):
        nested[first] = nested.get(first, {}) | {rest: 7} if rest else 7
    positions = sorted(name for name in nested if name.isdecimal())
    keywords = [f"{name}={json.dumps(value)}" for name, value in nested.items() if name not in positions]
    return f"{constructor}(\n" + ",\n".join([*(json.dumps(nested[name]) for name in positions), *keywords]) + "\n)"


def program_for(library, keys):
    """Return the path and code that set each key to 7, or None if the library's settings aren't in such code."""
    path, _, frame = FILES[library.language]
    constructor = next(iter(library.constructors), "")
    options = ",\n".join(f"{key}: 7" for key in keys)
    if "python-call" in library.reads:
        return path, python_call(constructor, keys)
    if library.files and {"python-file", "puma"} & set(library.reads):
        return library.files[-1], "\n".join(f"{key}{' =' * (library.language == 'python')} 7" for key in keys)
    if "source" not in library.reads:
        return None
    if library.language == "elixir":
        code = f"config :shop, Repo,\n{options}"
    elif not constructor:
        code = "\n".join(f"client.{key} = 7;" for key in keys)
    elif library.language == "node":
        written = f"client{constructor}" if constructor.startswith(".") else constructor
        code = (
            f"use({{ {written} {{\n{options}\n}} }})" if written.endswith(":") else f"x = {written}({{\n{options}\n}})"
        )
    else:
        code = f"x := {constructor}{{\n{options},\n}}" if library.language == "go" else f"f.{constructor}, {options}"
    return path, frame.format(code)


@pytest.mark.tier("ci")
@pytest.mark.parametrize("edit", EDITS)
@pytest.mark.parametrize("library", LIBRARIES.values(), ids=LIBRARIES)
def test_comments_and_newer_syntax_change_no_value_of_any_library(library, edit, use_in):
    keys = list(dict.fromkeys(setting.keys[0] for setting in library.settings if setting.keys))
    vetoes = [word for setting in library.settings for word in setting.veto_words]
    words = [*keys, *library.used, *library.constructors, *library.veto_words, *vetoes]
    program = program_for(library, keys) if keys else None
    path, _, frame = FILES[library.language]
    for name, code in filter(None, [(path, frame.format("")), program]):
        results = []
        for text in (code, edit(name, code, words)):
            use = use_in(library, {name: text})
            fields = {field: (value.value, value.doubt) for field, value in LibraryValues(use).by_field.items()}
            results.append((values_of(use), fields, bool(use.application.code.having(library.used))))
        assert results[0] == results[1]
    if program:
        read = {name for (_, name), text in results[0][0].items() if text == "7"}
        assert read >= {setting.name for setting in library.settings if setting.keys}


UNSET = "unset"
SIZES = ("max", "maxPoolSize", "pool_size", "max.poll.records")
POOL = "new Pool({ max: %s })"
ENGINE = "create_engine(url, pool_size=%s)"
HIKARI = "class A { void f() { c.setMaximumPoolSize(%s); } }"


@pytest.mark.parametrize(
    ("library", "path", "code", "expected"),
    [
        ("pg", "a.js", "new Pool({\n  max: 50, // max connections\n})", "50"),
        ("pg", "a.js", "new Pool({ /* max: 50 */ })", UNSET),
        ("pg", "a.js", "new Pool({ name: 'max: 50, or more', max: 5 })", "5"),
        ("pg", "a.js", "new Pool({ max:\n  2 *\n  5 })", "10"),
        ("pg", "a.js", "const max = 8\nnew Pool({ max })", "8"),
        ("pg", "a.js", "new Pool({ min: big ? max : 3 })", None),
        ("pg", "a.js", "let n = 5\nn += 5\n" + POOL % "n", None),
        ("pg", "a.js", "let n = 5;\n[m, n] = sizes()\n" + POOL % "n", None),
        ("pg", "a.js", "function a(n = 5) {}\nconst { n } = options\n" + POOL % "n", None),
        ("pg", "a.js", "log('n = 9')\nconst n = 5\n" + POOL % "n", "5"),
        ("pg", "a.js", "// é 🙂\r\n" + POOL % "`${process.env.SIZE}`", "40"),
        ("pg", "a.ts", "const n: number | undefined = 6 satisfies N\n" + POOL % "n!", "6"),
        ("pg", "a.js", POOL % "5 §", None),
        ("pg", "bin/www", "new Pool({ max: 5 /* max: 6 */ })", "5"),
        ("pg", "a.js", "new Pool({ max: 5 }); const n = 1\n" + "n = n\n" * 400, "5"),
        ("pg", "a.js", "const n = 1\n" + "log(n)\n" * 400 + "n = 2\n" + POOL % "n", None),
        ("bullmq", "a.ts", "new Worker<Mail>('mail', send, { concurrency: 4 })", "4"),
        ("node-http", "a.ts", "interface A { keepAliveTimeout: number }\ns.keepAliveTimeout = 7", "7"),
        ("mongodb-node", "a.js", "connect('mongodb://a/?maxPoolSize=5'); connect(b, { maxPoolSize: 9 })", None),
        ("sequelize", "config.json", '{"pool": {"max": 5 /* "max": 9 */}}', "5"),
        ("go-database-sql", "a.go", 'func f() { log("SetMaxOpenConns(9)"); db.SetMaxOpenConns(0x10) }', "16"),
        ("hikaricp-in-source", "A.java", HIKARI % "(int) 20L", "20"),
        ("hikaricp-in-source", "A.java", HIKARI % "20 §§ 2", None),
        ("hikaricp-in-source", "A.kt", "val n: Int = 4 // n = 5\napply { maximumPoolSize = n * 2 }", "8"),
        ("hikaricp-in-source", "A.kt", 'log("maximumPoolSize = 9, ok")\nc.maximumPoolSize = 3', "3"),
        ("hikaricp-in-source", "A.groovy", "p = ~/a\\/*$/\nc.maximumPoolSize = 3", "3"),
        ("kafka-clients", "A.java", 'class A { void f() { p.put("max.poll.records", 9); } }', "9"),
        ("hikaricp-in-source", "A.kt", "/* /* old */ maximumPoolSize = 9 */\nc.maximumPoolSize = 3", "3"),
        ("kestrel", "A.cs", "o?.Limits.KeepAliveTimeout = 7;", "7"),
        ("faraday-retry", "a.rb", "RETRY = { max: 5 }.freeze\nf.request :retry, RETRY", "5"),
        ("sqlalchemy", "a.py", "def f():\n    x = (a.\n b)\n    " + ENGINE % "\n# was 3\n7", "7"),
        ("sqlalchemy", "a.py", "N, M = 5, 6\nN, M = M, N\n" + ENGINE % "M", "5"),
        ("sqlalchemy", "a.py", "N = 5\nN, M = sizes()\n" + ENGINE % "N", None),
        ("sqlalchemy", "a.py", "A = B = C = 5\nif a: pass\n" + "elif a: pass\n" * 600 + ENGINE % "A", "5"),
        ("net-http", "a.rb", "http.read_timeout = 5 if slow?", None),
        ("ecto", "config/runtime.exs", "config :a,\n  pool_size: 5 # pool_size: 9", "5"),
        ("puma", "config/puma.rb", "n = ENV['OTHER']\nn ||= 3\nworkers(\n  n\n)", "3"),
        ("puma", "config/puma.rb", "case ENV['SIZE']\nwhen '40' then workers 4\nelse workers 1\nend", "4"),
        ("puma", "config/puma.rb", "begin\n  workers 4\nrescue LoadError\n  workers 1\nend", None),
        ("sqlalchemy", "a.py", "for a in b:\n  pass\nelse:\n  " + ENGINE % 6, "6"),
        ("sqlalchemy", "a.py", "N = 5\nN = a ?? 9\n" + ENGINE % "N", None),
        ("sqlalchemy", "a.py", ENGINE % "5 §", None),
        ("sqlalchemy", "a.py", "N = 5\rN += 1\r" + ENGINE % "N", "6"),
        ("sqlalchemy", "a.py", "x = " + "(" * 3000 + "1" + ")" * 3000 + "\n" + ENGINE % 6, "6"),
    ],
    ids=lambda value: str(value)[:60],
)
def test_a_setting_has_the_value_that_its_language_gives_it(library, path, code, expected, use_in):
    values = values_of(use_in(LIBRARIES[library], {path: code}))
    numbers = (text for (_, name), text in values.items() if name not in ("0", "poolclass"))
    assert next(numbers, UNSET) == expected


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("library", "path", "expected", "code"),
    yaml.safe_load(Path(__file__).with_name("merged_settings.yaml").read_text("utf-8")),
)
def test_a_later_spread_or_merge_decides_a_setting(library, path, expected, code, use_in):
    values = values_of(use_in(LIBRARIES[library], {path: code}))
    size = next(setting.name for setting in LIBRARIES[library].settings if set(setting.keys) & set(SIZES))
    assert next((text for (_, name), text in values.items() if name == size), UNSET) == expected


@pytest.mark.parametrize(
    ("statement", "tuned", "expected"),
    [
        ("from tuned import *", "N = 50", "50"),
        ("from tuned import *", "M = 50", "4"),
        ("from tuned import *", "from vendor import *", None),
        ("if is_big():\n  from tuned import *", "N = 50", None),
        ("if is_big():\n  from tuned import *", "M = 50", "4"),
    ],
)
def test_a_later_import_of_all_names_decides_a_setting(statement, tuned, expected, use_in):
    files = {"a.py": f"N = 4\n{statement}\n{ENGINE % 'N'}", "tuned.py": tuned}
    assert values_of(use_in(LIBRARIES["sqlalchemy"], files))["python-call", "pool_size"] == expected


def test_a_position_counts_characters(use_in):
    use = use_in(LIBRARIES["sqlalchemy"], {"a.py": "# 🙂\nname = 'é'; create_engine(pool_size=5)"})
    place = reader_of("python-call")(use)(use.library.setting("pool_size")).origin.place
    assert (place.line, place.column) == (2, 27)


@pytest.mark.parametrize(
    ("library", "path", "code", "expected"),
    [
        ("kafka-python", "a.py", "KafkaConsumer('a', bootstrap_servers='kafka')", ["a"]),
        ("kafka-python", "a.py", "KafkaConsumer(bootstrap_servers='kafka').subscribe(topics=['a', 'b'])", ["a", "b"]),
        ("kafkajs", "a.js", "k.consumer().subscribe({ fromBeginning: true, topic: process.env.TOPIC })", ["orders"]),
        ("kafkajs", "a.js", "k.consumer().subscribe({ ...options, fromBeginning: true })", [None]),
        ("confluent-kafka-go", "a.go", 'func f() { kafka.NewConsumer(c).Subscribe([]string{"a", "b"}) }', ["a", "b"]),
        ("kafka-clients", "A.java", 'class A { A() { new KafkaConsumer().subscribe(List.of("a", B)); } }', ["a", None]),
        ("spring-kafka-producer", "A.java", 'KafkaTemplate<A> t; t.send(new ProducerRecord<>("a", "key"));', ["a"]),
        ("spring-kafka", "A.kt", '@KafkaListener(id = "x", topics = ["a", "\\${b:c}"]) fun on() {}', ["a", "c"]),
    ],
)
def test_topics(library, path, code, expected, use_in):
    topics = topics_of(use_in(LIBRARIES[library], {path: code}))
    assert [topic.text if topic.is_known else None for topic in topics] == expected
