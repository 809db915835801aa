"""HCL is a program, and a stranger may have written it."""

from __future__ import annotations

from pathlib import Path

import pytest

from archlint.importers.expanders.hcl.language import limits

SECRET = "opensesame"
QUEUE = 'resource "aws_sqs_queue" "this" {\n  name = %s\n}\n'


@pytest.fixture
def repository(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    outside = tmp_path / "outside"
    outside.mkdir()
    (outside / "name").write_text(SECRET)
    (outside / SECRET).write_text("")
    (outside / "main.tf").write_text(QUEUE % f'"{SECRET}"')
    (outside / "root.hcl").write_text(f'inputs = {{ name = "{SECRET}" }}')
    folder = tmp_path / "shop"
    (folder / ".git").mkdir(parents=True)
    (folder / ".git" / "HEAD").write_text(SECRET)
    (folder / "linked").symlink_to(outside)
    (folder / "link").symlink_to(outside / "name")
    monkeypatch.chdir(folder)
    return folder


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    "expression",
    [
        'file("../outside/name")',
        'file("OUTSIDE/name")',
        'file("${path.cwd}/../OUTSIDE/name")',
        'file("link")',
        'file("linked/name")',
        'file(".git/HEAD")',
        'templatefile("link", {})',
        'join("", fileset("linked", "*"))',
        'join("", fileset(".", "../outside/*"))',
    ],
)
def test_nothing_outside_is_read(repository, printed, expression):
    modules = 'module "a" { source = "../outside" }\nmodule "b" { source = "./linked" }\n'
    (repository / "main.tf").write_text(
        modules + QUEUE % expression.replace("OUTSIDE", str(repository.parent / "outside"))
    )
    (repository / "unit").mkdir()
    (repository / "unit" / "main.tf").write_text(QUEUE % "var.name")
    (repository / "unit" / "terragrunt.hcl").write_text('include { path = "../../outside/root.hcl" }')
    texts = printed("auto", repository)
    assert "sqs" in texts["draft"]
    assert [name for name, text in texts.items() if SECRET in text] == []


def test_no_variable_is_seen_and_nothing_is_run(repository, printed, monkeypatch):
    for name in ("NAME", "TF_VAR_other", "ENVIRONMENT", "TF_WORKSPACE"):
        monkeypatch.setenv(name, SECRET)
    (repository / "terragrunt.hcl").write_text(
        'terraform {\n  before_hook "a" { execute = ["touch", "ran"] }\n}\n'
        'inputs = { name = "${get_env("NAME")}${get_env("ENVIRONMENT")}${run_cmd("touch", "ran")}" }'
    )
    (repository / "main.tf").write_text(
        'data "external" "a" { program = ["touch", "ran"] }\n'
        + QUEUE % '"a${var.name}${var.other}${terraform.workspace}${data.external.a.result}"'
    )
    texts = printed("auto", repository)
    assert "sqs" in texts["draft"]
    assert [name for name, text in texts.items() if SECRET in text] == []
    assert not (repository / "ran").exists()


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    "name", ["var.hidden", 'upper("a${var.hidden}")', f'sensitive("{SECRET}")', "module.own.hidden"]
)
def test_no_secret_of_hcl_is_printed(repository, printed, name):
    (repository / "own").mkdir()
    (repository / "own" / "main.tf").write_text(f'output "hidden" {{\n  value = "{SECRET}"\n  sensitive = true\n}}')
    (repository / "terraform.tfvars").write_text(f'password = "{SECRET}"\ndays = 0\nhidden = "{SECRET}"')
    (repository / "broken.tf").write_text(f'locals {{ a = "{SECRET}" "{SECRET}" }}')
    (repository / "main.tf").write_text(
        'variable "hidden" { sensitive = true }\nmodule "own" { source = "./own" }\n'
        f'module "far" {{ source = "git::https://{SECRET}@git.example.com/a/b.git" }}\n'
        'resource "aws_db_instance" "orders" {\n  password = var.password\n  backup_retention_period = var.days\n}\n'
        + QUEUE
        % name
    )
    texts = printed("auto", repository)
    assert "OPS010" in texts["json"]
    assert [name for name, text in texts.items() if SECRET in text.lower()] == []


def doubled(step: str, times: int = 60) -> str:
    lines = "".join(f"v{at + 1} = {step.replace('@', f'local.v{at}')}\n" for at in range(times))
    return f'locals {{\nv0 = "aaaaaaaaaaaaaaaa"\n{lines}}}\n' + QUEUE % f"local.v{times}"


@pytest.mark.parametrize(
    ("files", "reason"),
    [
        ({"main.tf": doubled('"${@}${@}"')}, "a value has more than"),
        ({"main.tf": doubled("[@, @]")}, "steps"),
        ({"main.tf": doubled('replace(@, "a", @)')}, "a value has more than"),
        ({"main.tf": doubled("lower(@)", 600)}, "expressions depend on each other"),
        ({"main.tf": QUEUE % "length(setproduct(range(999), range(999), range(999)))"}, "a value has more than"),
        ({"main.tf": QUEUE % "[for a in range(999) : sum([for b in range(999) : 1])]"}, "steps"),
        ({"main.tf": QUEUE % f'regex("(a+)+$", "{"a" * 60}b")'}, "a regular expression may take too long"),
        ({"main.tf": QUEUE % '"a"\ncount = 1000000000'}, "more than 1,000 instances"),
        ({"main.tf": 'module "a" { source = "./" }\n' + QUEUE % '"a"'}, "modules are nested more than"),
        ({"main.tf": 'module "a" {\n  source = "./"\n  count = 99\n}\n'}, "steps"),
        (
            {"main.tf": QUEUE % 'templatefile("a", {})', "a": '${templatefile("a", {})}'},
            "expressions depend on each other",
        ),
        (
            {
                "main.tf": QUEUE % "var.name",
                "terragrunt.hcl": 'inputs = read_terragrunt_config("terragrunt.hcl").inputs',
            },
            "Terragrunt file references are nested",
        ),
    ],
)
def test_work_without_end_stops_at_a_limit(searched, monkeypatch, files, reason):
    monkeypatch.setattr(limits, "MAX_ROOT_STEPS", 20_000)
    monkeypatch.setattr(limits, "MAX_SIZE", 200_000 if reason == "steps" else 5_000)
    imported = searched({**files, "other/main.tf": QUEUE % '"mails"'})
    assert "mails" in imported.finished.data["brokers"]
    assert any(reason in entry.reason for entry in imported.inventory.of("unread"))


@pytest.mark.parametrize("text", ["[" * 5_000 + "]" * 5_000, "1" + " + 1" * 5_000, "a" + ".b" * 5_000, '"${' * 900])
def test_text_that_is_nested_without_end_is_unknown(searched, text):
    assert (
        "mails"
        in searched({"a.tf": QUEUE % text, "b.tf": 'resource "aws_sqs_queue" "mails" {}'}).finished.data["brokers"]
    )
