"""A template that is included again with the same context is not run again, unless it could print something else."""

from __future__ import annotations

import pytest

from archlint.importers.expanders.helm.interpreter import Interpreter
from tests.support.deployments.helm_charts import CHART, Rendered, config_map

SHOW = '{{ include "show" . }}'
HELPERS = """\
{{- define "show" }}{{ .mode }}{{ .Values.db.size }}{{ .Values.extra.size }}{{ end }}
{{- define "count" }}{{ $_ := set . "mode" (print (.mode | default "") "i") }}{{ .mode }}{{ end }}
{{- define "grow" }}{{ $_ := set .Values.db "size" (add1 .Values.db.size) }}{{ .Values.db.size }}{{ end }}
"""
FILES = {"Chart.yaml": CHART, "values.yaml": "db: {size: 1}\nextra: {}\n", "templates/_helpers.tpl": HELPERS}


def printed(folder, *actions: str) -> str:
    rendered = Rendered(folder, {**FILES, "templates/a.yaml": config_map(f"_{'_'.join(actions)}")})
    return rendered["ConfigMap", "settings"]["data"]["result"].value


@pytest.mark.parametrize(
    ("change", "after"),
    [
        ('set . "mode" "a"', "a1"),
        ('set .Values.db "size" 2', "2"),
        ('unset .Values.db "size"', ""),
        ('mergeOverwrite .Values (dict "db" (dict "size" 2))', "2"),
        ('merge (dict) .Values (dict "extra" (dict "size" 2))', "12"),
        ('set (dict) "size" 2', "1"),
    ],
)
def test_a_change_of_the_context_shows(tmp_path, change, after):
    assert printed(tmp_path, SHOW, f"{{{{ $_ := {change} }}}}{SHOW}") == f"_1_{after}"


def test_a_change_of_a_map_that_was_put_into_the_values_shows(tmp_path):
    put, change = '{{ $own := dict "size" 2 }}{{ $_ := set .Values "extra" $own }}', '{{ $_ := set $own "size" 3 }}'
    assert printed(tmp_path, put + SHOW, change + SHOW) == "_12_13"


@pytest.mark.parametrize(("name", "expected"), [("count", "_i_ii_iii"), ("grow", "_2_3_4")])
def test_a_template_that_changes_its_context_runs_each_time(tmp_path, name, expected):
    assert printed(tmp_path, *[f'{{{{ include "{name}" . }}}}'] * 3) == expected


@pytest.mark.parametrize(
    "name", [".Template.Name", '(index .Template "Name")', '(dig "Template" "Name" "" .)', "(tpl .Values.name .)"]
)
def test_each_file_sees_its_own_name(tmp_path, name):
    text = config_map('{{ include "file" . }}')
    helper = f'{{{{- define "file" }}}}{{{{ base {name} }}}}{{{{ end }}}}'
    files = {"templates/a.yaml": text, "templates/b.yaml": text.replace("settings", "b"), "templates/_a.tpl": helper}
    rendered = Rendered(tmp_path, {**FILES, **files, "values.yaml": 'name: "{{ .Template.Name }}"\n'})
    assert [rendered["ConfigMap", name]["data"]["result"].value for name in ("settings", "b")] == ["a.yaml", "b.yaml"]


def test_the_same_context_runs_a_template_once(tmp_path, monkeypatch):
    names = []
    run = Interpreter._included
    monkeypatch.setattr(Interpreter, "_included", lambda self, name, dot: names.append(name) or run(self, name, dot))
    assert printed(tmp_path, SHOW, SHOW, SHOW) == "_1_1_1"
    assert names == ["show"]
