"""The key of a webhook is hidden, and links for people stay. All keys are made up."""

import random
import string

import pytest

from archlint.manifest.text.credentials import blank_credentials, without_credentials

UUID = "7c1f0b52-9e34-4d6a-8b07-e5a2c94d13f8"
HEX = "e41b7a09c3d85f26b90a47d1c6e83f52"
COMMIT = "1eb7644349cb07139d6a3c1ad1986979647cac99"
WEBHOOKS = [
    ("https://acme.webhook.office.com/", f"webhookb2/{UUID}@{UUID}/IncomingWebhook/{HEX}/{UUID}"),
    ("https://outlook.office.com/webhook/", f"{UUID}@{UUID}/IncomingWebhook/{HEX}/{UUID}"),
    ("https://events.pagerduty.com/integration/", f"{HEX}/enqueue"),
    ("events.eu.pagerduty.com/x-ere/", HEX.upper()),
    ("https://chat.example.com/hooks/", "k3xq8rtm1ibzdn7wj5ye9ufa4c"),
    ("http://chat:8065/hooks/", f"{HEX[:24]}/second-key"),
    ("https://hc-ping.com/", UUID),
    ("https://hc-ping.com/", "shortkey/nightly-backup"),
    ("https://heartbeat.uptimerobot.com/", f"m791234567-{HEX}"),
    ("heartbeat.uptimerobot.com/", f"m791234567-{COMMIT}"),
    ("https://proxy.example.com/heartbeat/", f"m791234567-{HEX}"),
    ("https://push.statuscake.com/?", f"PK={HEX[:15]}"),
    ("https://ping.checklyhq.com/", "k3xq8rtm"),
    ("https://ping.ohdear.app/", HEX[:8]),
    ("https://pulse.updown.io/", "k3xq/8rTm1ibZ"),
    ("http://beats.envoyer.io/heartbeat/", "k3Xq8rtM1ibzDn7"),
    ("https://api.honeybadger.io/v1/check_in/", "k3Xq8r"),
    ("https://sm.hetrixtools.net/hb/?", f"s={HEX}"),
    ("https://plus.site24x7.com/hb/", f"{UUID}/backup"),
    ("https://o1.ingest.us.sentry.io/api/42/cron/", f"backup/{HEX}/"),
    ("https://checks.example.com/ping/", f"{UUID}/fail"),
    ("https://oncall.example.com/integrations/v1/alertmanager/", "k3xq8rtm1ibzdn7wj5ye9ufa4/"),
    ("https://ci.example.com/build_hooks/", COMMIT),
    ("https://hook.eu1.example.com/", HEX),
    ("https://example.com/notify?hook=", UUID),
    ("integration key ", UUID),
    ("Ping: ", UUID),
]


@pytest.mark.parametrize("sentence", ["{}", "page us ({}), or call.", "see {}."])
@pytest.mark.parametrize(("start", "key"), WEBHOOKS)
def test_the_key_of_a_webhook_is_hidden(start, key, sentence):
    seen = without_credentials(sentence.format(start + key))
    assert seen.startswith(sentence.partition("{}")[0] + start + "***")
    assert key[-8:] not in seen
    assert without_credentials(seen) == seen


def test_a_short_key_of_a_self_hosted_push_monitor_is_hidden():
    assert without_credentials("kuma:3001/api/push/k3Xq8rtM1i?status=up") == "kuma:3001/api/push/***?status=up"


@pytest.mark.parametrize(
    "letters", [string.hexdigits[:16], string.ascii_lowercase + string.digits, string.ascii_letters]
)
def test_random_keys_are_hidden(letters):
    draw = random.Random(0)
    for key in ("".join(draw.choices(letters, k=26)) for _ in range(300)):
        assert key not in without_credentials(f"https://chat.example.com/hooks/{key}")


@pytest.mark.parametrize(
    "text",
    [
        f"https://github.com/acme/webhooks/commit/{COMMIT}",
        f"https://gitlab.com/acme/integration/-/blob/{COMMIT}/README.md",
        f"https://grafana.integration.example.com/d/{UUID}/webhooks",
        f"https://grafana.example.com/d/{UUID}/ping-latency",
        f"https://www.notion.so/integrations/Webhook-runbook-{HEX}",
        f"https://example.com/shipping/{UUID}",
        f"https://healthchecks.io/checks/{UUID}/details/",
        "https://dashboard.uptimerobot.com/monitors/791234567",
        "https://stats.uptimerobot.com/k3Xq8rtM1i",
        "https://app.honeybadger.io/projects/42/check_ins",
        "https://example.com/api/push/subscriptions",
        "https://wiki.example.com/integration/2026-10-outage-of-the-payment-provider",
        "https://api.example.com/webhooks/PaymentIntentSucceededV2",
        "https://acme.pagerduty.com/service-directory/P4XK2QZ",
        "ping payments-oncall-primary-eu-west-1 about the integration OPS-1234",
        f"we removed the hook {COMMIT}",
    ],
)
def test_links_for_people_and_sentences_stay(text):
    assert without_credentials(text) == text


@pytest.mark.tier("ci")
@pytest.mark.parametrize("part", ["hook", "hook/", "hook.", "ping ", f"hooks/{HEX}/", "hc-ping.com/", "auth,", ".a/d"])
def test_a_line_of_100_kb_is_read_once(part):
    text = part * (100_000 // len(part))
    assert len(blank_credentials(text)) == len(text)
