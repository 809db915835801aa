"""A server's command and settings are read through programs that switch the user."""

import pytest

COMPOSE = """services:
  site:
    build: .
    environment: {WEB_CONCURRENCY: 5}
    command: %s
"""
WITH_FLAG = '[gunicorn, -w, "7", site.wsgi]'
WITHOUT_FLAG = "[gunicorn, site.wsgi]"
IF_ROOT = 'if [ "$(id -u)" = 0 ]; then\n  %s\n'


@pytest.fixture
def started(searched):
    def start(script, command=WITH_FLAG):
        files = {
            "compose.yaml": COMPOSE % command,
            "Dockerfile": 'FROM python:3.13-slim\nCOPY start.sh /start.sh\nENTRYPOINT ["/start.sh"]\n',
            "requirements.txt": "gunicorn==23.0.0\n",
            "start.sh": f"#!/bin/sh\n{script}\n",
        }
        return searched(files).finished

    return start


def site(finished):
    return finished.data["services"]["site"]


@pytest.mark.parametrize(
    "script",
    [
        'exec su www -c "exec $*"',
        'exec su -c "exec $*" www',
        'exec su -c "$*" www',
        'exec /bin/su -s /bin/sh -c "exec $*" www',
        'exec su -mc "cd /srv && exec $*" www',
        'exec su --shell=/bin/bash www --command="exec $*"',
        'exec su www -s "$SHELL" --session-command "exec $*"',
        'exec su www -- -c "exec $*"',
        """exec su -s /bin/sh -c 'exec "$0" "$@"' www -- "$@" """,
        """exec su -c 'exec "$@"' -- www sh "$@" """,
        'exec su -s /usr/bin/env www -- "$@"',
        'exec su - www -w WEB_CONCURRENCY -c "exec $*"',
        'exec runuser www -c "exec $*"',
        'exec runuser -u www -- "$@"',
        'exec runuser --user=www "$@"',
        'exec gosu www:www "$@"',
        'exec su-exec www tini -- "$@"',
        'exec setpriv --reuid=www --regid www --init-groups "$@"',
        'exec chroot --userspec=www:www / "$@"',
        'exec chroot --userspec www --skip-chdir / env HOME=/srv "$@"',
        'exec sudo -EH -u www "$@"',
        'exec sudo --preserve-env=WEB_CONCURRENCY --user www -- "$@"',
        'exec s6-setuidgid www "$@"',
        'exec chpst -u www "$@"',
        'eval "$*"',
        IF_ROOT % 'exec su www -c "exec $*"' + 'fi\nexec "$@"',
        IF_ROOT % 'exec gosu www "$@"' + 'else\n  exec "$@"\nfi',
        IF_ROOT % 'exec gosu www "$0" "$@"' + 'fi\nexec "$@"',
    ],
)
@pytest.mark.parametrize(("command", "processes"), [(WITH_FLAG, 7), (WITHOUT_FLAG, 5)], ids=["flag", "variable"])
@pytest.mark.tier("ci")
def test_flags_and_variables_reach_the_server(started, script, command, processes):
    assert site(started(script, command))["processes"] == processes


@pytest.mark.parametrize(
    "script",
    [
        'exec su - www -c "exec $*"',
        'exec runuser -lc "exec $*" www',
        'exec sudo -u www "$@"',
        'exec setpriv --reuid www --reset-env "$@"',
        IF_ROOT % 'exec doas -u www "$@"' + 'fi\nexec "$@"',
    ],
)
def test_only_flags_survive_a_cleared_environment(started, script):
    assert site(started(script))["processes"] == 7
    assert "processes" not in site(started(script, WITHOUT_FLAG))


@pytest.mark.parametrize(
    "script",
    [
        "exec su www",
        "exec su -c",
        'exec su gunicorn -c "exec python worker.py -w 7"',
        'exec su www -c "echo $*"',
        IF_ROOT % 'exec su www -c "exec gunicorn -w 2 site.wsgi"' + 'fi\nexec "$@"',
    ],
)
def test_no_server_is_assumed(started, script):
    assert "processes" not in site(started(script))


def test_a_flag_is_located_in_the_command(started):
    finished = started('exec su www -c "exec $*"')
    assert str(finished.origins["services", "site", "processes"]) == "compose.yaml:5"


@pytest.mark.parametrize(
    ("script", "gets_signal"),
    [
        ('exec su -s /bin/sh -c "$*" www', False),
        ('su www -c "exec $*"', False),
        ('exec su -s /bin/sh -c "exec $*" www', None),
        ('exec su -c "$*" www', None),
    ],
)
def test_a_shell_that_keeps_the_stop_signal(started, script, gets_signal):
    assert site(started(script)).get("deploy", {}).get("gets_stop_signal") is gets_signal
