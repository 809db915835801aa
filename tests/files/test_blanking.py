"""A cache entry may use archlint's own words, but reveals no word of the deployment files."""

from __future__ import annotations

import json
import runpy
from pathlib import Path

import pytest

from archlint.files.blanking import (
    EXPANDER_WORDS_FILE,
    ComputedWordError,
    blank,
    fill_in,
    with_expander_words,
    words_of,
)
from archlint.production.parts import UNKNOWN_TEXT

ROOT = Path(__file__).resolve().parents[2]
REMOTE_UNIT = """\
terraform {
  source = "%s"
}
inputs = {
  name     = "orders"
  engine   = "postgres"
  password = "correct-horse-7391"
}
"""


@pytest.mark.tier("ci")
def test_the_expander_words_are_up_to_date():
    collected = runpy.run_path(str(ROOT / "tools" / "expander_words.py"))["collect_words"]()
    assert Path(EXPANDER_WORDS_FILE).read_text("utf-8").split() == collected, "run `make schemas`"


def test_our_words_and_those_of_the_files_are_blanked_and_restored():
    entry = json.dumps(["Terraform", UNKNOWN_TEXT, "correct-horse"])
    file_words = words_of("password: correct-horse")
    blanked = blank(entry, with_expander_words(file_words))
    assert not any(map(str.isalpha, blanked))
    assert fill_in(blanked, with_expander_words(file_words)) == entry


def test_a_computed_word_is_rejected():
    with pytest.raises(ComputedWordError):
        blank('"CORRECT-HORSE"', with_expander_words(words_of("password: correct-horse")))


def test_a_decoded_password_that_is_one_of_our_words_cannot_be_restored_without_the_files():
    blanked = blank('"postgres"', with_expander_words(words_of("password: cG9zdGdyZXM=")))
    guesses = {fill_in(blanked, with_expander_words(words_of(f"password: {guess}"))) for guess in "abc"}
    assert guesses != {'"postgres"'}


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    "source",
    [
        "git::https://bot:battery-staple@git.example/modules.git//billing?ref=v1",
        "git::https://git.example/modules.git//iam-roles?ref=v1",
        "tfr:///terraform-aws-modules/rds/aws?version=6.0.0",
    ],
    ids=["unknown", "without workloads", "with a stand-in"],
)
def test_a_terragrunt_unit_with_a_remote_module_is_cached(archlint, tmp_path, monkeypatch, source):
    shop = tmp_path / "shop"
    for folder in (".git", "orders", "queues"):
        (shop / folder).mkdir(parents=True)
    (shop / "orders" / "terragrunt.hcl").write_text(REMOTE_UNIT % source)
    (shop / "queues" / "main.tf").write_text('resource "aws_sqs_queue" "jobs" {}\n')
    monkeypatch.chdir(shop)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    monkeypatch.setenv("ARCHLINT_DEBUG", "1")
    monkeypatch.delenv("ARCHLINT_NO_CACHE")
    check = ("check", "--from", "auto", "--format", "json", "--today")
    assert "cache: miss for orders" in archlint(*check, "2026-11-15").err

    # On the next day the cached report has expired, but the cached units have not.
    cached = archlint(*check, "2026-11-16")
    fresh = archlint(*check, "2026-11-16", "--no-cache")

    assert "cache: hit for orders" in cached.err
    assert cached.code in (0, 1)
    assert (cached.code, cached.out) == (fresh.code, fresh.out)
    on_disk = "".join(entry.read_text("utf-8") for entry in (tmp_path / "cache" / "archlint").iterdir())
    assert "horse" not in on_disk
    assert "staple" not in on_disk
