"""A chart is a stranger's program: it reaches nothing but its own files, and its work has limits."""

from __future__ import annotations

import gzip
import io
import socket
import tarfile

import pytest

from archlint.importers.expanders.helm import archives, budget
from archlint.production.parts import UNKNOWN
from tests.support.deployments.helm_charts import CHART, WEB, Rendered, config_map, place, write

GOOD = {"Chart.yaml": CHART, "values.yaml": "replicaCount: 2\npassword: hunter2\n", "templates/web.yaml": WEB}


def result_of(folder, action):
    rendered = Rendered(folder, {**GOOD, "templates/a.yaml": config_map(action)})
    return rendered["ConfigMap", "settings"]["data"]["result"].value


def packed(files, links=()):
    stream = io.BytesIO()
    with tarfile.open(fileobj=stream, mode="w:gz") as archive:
        for name, text in files.items():
            member = tarfile.TarInfo(name)
            member.size = len(text)
            archive.addfile(member, io.BytesIO(text.encode()))
        for name, target in links:
            member = tarfile.TarInfo(name)
            member.type = tarfile.SYMTYPE
            member.linkname = target
            archive.addfile(member)
    return stream.getvalue()


@pytest.mark.parametrize(
    "action",
    [
        'env "SHOP_KEY"',
        'expandenv "$SHOP_KEY"',
        'requiredEnv "SHOP_KEY"',
        'getHostByName "shop.invalid"',
        'exec "id" list',
    ],
)
def test_templates_see_no_environment_and_no_network(tmp_path, monkeypatch, action):
    asked = []
    monkeypatch.setenv("SHOP_KEY", "hunter2")
    for name in ("getaddrinfo", "gethostbyname", "gethostbyname_ex"):
        monkeypatch.setattr(socket, name, lambda *arguments, **_: asked.append(arguments))
    assert result_of(tmp_path, f"{{{{ {action} }}}}") is UNKNOWN
    assert asked == []


@pytest.mark.parametrize(
    "action",
    [
        'genPrivateKey "rsa"',
        '(genCA "a" 1).Cert',
        'bcrypt "a"',
        "randAlphaNum 999999999",
        "uuidv4",
        'now | date "2006"',
    ],
)
def test_keys_chance_and_time_are_unknown(tmp_path, action):
    assert result_of(tmp_path, f"{{{{ {action} }}}}") is UNKNOWN


@pytest.mark.parametrize(
    "action", [".Values.password.upper", ".Values.password.place", ".Files.methods", ".Values.clear"]
)
def test_templates_reach_no_attribute_of_python(tmp_path, action):
    assert result_of(tmp_path, f"{{{{ {action} }}}}") is UNKNOWN


@pytest.mark.needs("symlinks")
def test_templates_read_no_file_outside_their_chart(tmp_path):
    (tmp_path / "outside").write_text("hunter2")
    repository = tmp_path / "repository"
    names = ("own", "../beside", "../../outside", str(tmp_path / "outside"), "to-outside", "to-beside")
    body = (
        "".join(f'{{{{ .Files.Get "{name}" }}}} ' for name in names) + '{{ range .Files.Glob "to-*" }}{{ . }}{{ end }}'
    )
    files = {"Chart.yaml": CHART, "own": "mine", "templates/a.yaml": config_map(body)}
    write(repository, {"beside": "hunter2", **{f"chart/{name}": text for name, text in files.items()}})
    (repository / "chart/to-outside").symlink_to(tmp_path / "outside")
    (repository / "chart/to-beside").symlink_to(repository / "beside")
    result = Rendered(repository)["ConfigMap", "settings"]["data"]["result"].value
    assert "mine" in result
    assert "hunter2" not in result


def test_no_dependency_leads_out_of_the_repository(tmp_path):
    write(tmp_path / "outside", {**GOOD, "Chart.yaml": "name: base\n"})
    chart = CHART + "dependencies: [{name: base, repository: 'file://../outside'}]\n"
    rendered = Rendered(tmp_path / "repository", {"Chart.yaml": chart})
    assert rendered.objects == {}
    assert "not in the repository" in rendered.unread["Chart.yaml"]


@pytest.mark.parametrize(
    ("template", "limit"),
    [
        ("{{ range until 999999999 }}{{ end }}", "steps"),
        ("{{ range 999999999 }}{{ end }}", "steps"),
        ("{{ $all := until 999 }}{{ range $all }}{{ range $all }}{{ end }}{{ end }}", "steps"),
        ('{{ repeat 999999999999 "a" }}', "steps"),
        ('{{ indent 999999999999 "a" }}', "steps"),
        ('{{ printf "%------0000000000000999999999d" 1 }}', "steps"),
        ("{{ seq 999999999 }}", "steps"),
        ('{{ $a := repeat 9999 "a" }}{{ replace "a" $a $a }}', "steps"),
        ('{{ $a := "a" }}{{ range 99 }}{{ $a = print $a $a }}{{ end }}', "steps"),
        ("{{ $a := list 1 }}{{ range 99 }}{{ $a = concat $a $a }}{{ end }}", "steps"),
        ("{{ $a := list 1 }}{{ range 60 }}{{ $a = list $a $a }}{{ end }}{{ toYaml $a }}", "steps"),
        ('{{ $a := dict }}{{ set $a "a" $a }}', "data is nested more than"),
        ('{{ define "a" }}{{ include "a" . }}{{ end }}{{ include "a" . }}', "levels deep"),
        ('{{ define "a" }}{{ template "a" . }}{{ end }}{{ template "a" . }}', "levels deep"),
        ('{{ $a := "{{ tpl . . }}" }}{{ tpl $a $a }}', "levels deep"),
        ("{{ 1" + " | int" * 2000 + " }}", "too deep"),
    ],
    ids=lambda text: text[:40],
)
def test_work_and_memory_have_limits(tmp_path, monkeypatch, template, limit):
    monkeypatch.setattr(budget, "STEPS_OF_TEMPLATE", 50_000)
    rendered = Rendered(tmp_path, {**GOOD, "templates/a.yaml": template})
    assert limit in rendered.unread["a.yaml"]
    assert rendered.replicas == {"shop": 2}


def test_the_work_of_all_templates_has_a_limit(tmp_path, monkeypatch):
    monkeypatch.setattr(budget, "STEPS_OF_REPOSITORY", 1_500_000)
    files = {f"templates/{name}.yaml": "{{ range 999999999 }}{{ end }}" for name in "abc"}
    assert "this repository" in Rendered(tmp_path, {**GOOD, **files}).unread["a.yaml"]


@pytest.mark.parametrize(
    ("action", "result"),
    [
        ('regexMatch "^(a+)+$" (print (repeat 60 "a") "b")', False),
        ('regexMatch "((a{1000}){1000}){1000}" "a"', UNKNOWN),
        ('regexReplaceAll "a*b|a" (repeat 99999 "a") ""', UNKNOWN),
    ],
)
def test_regular_expressions_end(tmp_path, action, result):
    assert result_of(tmp_path, f"{{{{ {action} }}}}") is result


def test_no_message_quotes_a_value(tmp_path):
    templates = ("a: b: {{ .Values.password }}", "{{ include .Values.password . }}", "{{ hunter2 }}")
    rendered = Rendered(tmp_path, {**GOOD, **{f"templates/{at}.yaml": text for at, text in enumerate(templates)}})
    assert len(rendered.unread) == len(templates)
    assert "hunter2" not in repr(list(rendered.repository.inventory.entries))


def test_an_archive_is_read_in_memory_and_without_its_links(tmp_path):
    (tmp_path / "outside").write_text(config_map("hunter2"))
    members = {"base/Chart.yaml": "name: base", "base/templates/a.yaml": WEB, "../../written": "a"}
    archive = packed(members, [("base/templates/b.yaml", str(tmp_path / "outside"))])
    files = {"Chart.yaml": CHART + "dependencies:\n- name: base\n", "values.yaml": "base: {replicaCount: 3}"}
    rendered = Rendered(tmp_path / "repository", {**files, "charts/base-1.0.0.tgz": archive})
    assert list(rendered.objects) == [("Deployment", "shop")]
    assert place(rendered["Deployment", "shop"]["kind"]) == "Chart.yaml:5"
    assert place(rendered["Deployment", "shop"]["spec"]["replicas"]) == "values.yaml:1"
    assert not list(tmp_path.rglob("written"))


@pytest.mark.parametrize(
    ("archive", "reason"),
    [(gzip.compress(bytes(2 << 20), mtime=0), "more than 1 MiB"), (b"no archive", "isn't a chart archive")],
    ids=["large", "broken"],
)
def test_an_archive_has_limits(tmp_path, monkeypatch, archive, reason):
    monkeypatch.setattr(archives, "MAX_UNPACKED", 1 << 20)
    rendered = Rendered(tmp_path, {**GOOD, "charts/base-1.0.0.tgz": archive})
    assert reason in rendered.unread["base-1.0.0.tgz"]
    assert rendered.replicas == {"shop": 2}


@pytest.mark.tier("ci")
def test_charts_that_depend_on_each_other_end(tmp_path):
    def chart(name, other):
        entries = ", ".join(f"{{name: {other}, alias: a{at}, repository: 'file://../{other}'}}" for at in range(30))
        return {f"{name}/Chart.yaml": f"name: {name}\ndependencies: [{entries}]\n"}

    rendered = Rendered(tmp_path, chart("top", "a") | chart("a", "b") | chart("b", "a"))
    assert "too many subcharts" in rendered.unread["top"]


def test_values_have_a_limit(tmp_path):
    values = "replicaCount: 1\nitems:\n" + "- 1\n" * 100_001
    rendered = Rendered(tmp_path, {"Chart.yaml": CHART, "templates/web.yaml": WEB, "values.yaml": values})
    assert "more than 100,000" in rendered.unread["values.yaml"]
    assert 1 not in rendered.replicas.values()


def test_loops_leave_enough_for_a_small_template(tmp_path):
    files = {f"templates/z{at}.yaml": "{{ range 999999999 }}{{ end }}" for at in range(40)}
    rendered = Rendered(tmp_path, {**GOOD, **files})
    assert sum("1,000,000" in reason for reason in rendered.unread.values()) == 1
    assert rendered.replicas == {"shop": 2}
