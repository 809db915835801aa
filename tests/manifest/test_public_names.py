"""The words after a name such as `auth` stay, unless the user's data has them as a secret."""

import pytest

from archlint.manifest.text.credentials import without_credentials
from archlint.manifest.text.public_names import PublicNames, declared_names

NAMES = ["auth", "token", "secret", "password", "api-key", "auth-token"]
VALUES = ["{'N': 'x'}", "{'N': 1234}", "N: hunter2", "N: letmein", "N=x", "N = x", "N hunter2!", "'N': x", "N: !?"]


@pytest.mark.parametrize("name", NAMES)
def test_the_words_after_a_name_stay(name):
    names = PublicNames([name], {"owner": f"{name}: hunter2", name: {"replicas": 1}})
    for sentence in ("no timeout for N: replicas hang", "web -> N: 'web' waits", "N, db2024 and N (1,000/s)"):
        for spelling in (name, f"'{name}'", f"'bus/{name}'", f"aws_sqs_queue.{name}", name.capitalize()):
            text = sentence.replace("N", spelling)
            assert names.redact(text) == names.redact_with_literals(text) == text


@pytest.mark.parametrize("name", NAMES)
def test_a_value_is_hidden_as_if_nothing_had_that_name(name):
    for value in (value.replace("N", name) for value in VALUES):
        names = PublicNames([name], {"owner": value})
        for text in (value, f"ask {value} now", f"ask {value.upper()}", f"ask {value!r}"):
            assert names.redact(text) == names.redact_foreign(text) == without_credentials(text) != text
        literal = f"the file has `{value}`"
        assert PublicNames([name]).redact_with_literals(literal) == without_credentials(literal) != literal


def test_a_setting_is_hidden_even_if_it_is_shortened():
    names = PublicNames(["auth"], {"settings": {"auth": "letmein"}})
    assert names.redact("db has auth: letmein") == names.redact("db has auth: let...") == "db has auth: ***"


def test_a_plugin_needs_quotes_around_a_name():
    redact = PublicNames(["auth"]).redact_foreign
    assert redact("no timeout for 'auth': web waits") == "no timeout for 'auth': web waits"
    for text in ("it has auth: 1234", "it has {'a': 1, 'auth': 1234}", "it has 'auth': '1234'"):
        assert "1234" not in redact(text)


@pytest.mark.parametrize("rest", ["Zq5abc", "letmein", "hunter2 at the portal", "12345678 at the portal"])
def test_a_secret_that_only_the_plugin_knows_is_hidden_after_a_quoted_name(rest):
    assert PublicNames(["auth"]).redact_foreign(f"log in with 'auth': {rest}") == "log in with 'auth': ***"


def test_the_key_of_a_setting_is_no_declared_name():
    names = set(declared_names({"auth": {"owner": "team-auth", "settings": {"password": 1}}}))
    assert {"auth", "team-auth"} <= names
    assert "password" not in names
