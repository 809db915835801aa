"""Only applications are asked about scheduled tasks, and on the screen only if they show a sign of them."""

import pytest

from archlint.testing import lint
from tests.support.questions import first_questions

pytestmark = pytest.mark.tier("ci")

HEAD = "archlint: 1\nsystem: {name: shop}\nfrom: auto\nflows: {buy: {entry: web, peak: 5/s, slo: 99.9%}}\n"
APP = "image: 'shop/web:1'"
BUILT = "build: ."
DOCKERFILE = "--- # Dockerfile\nFROM python:3.12\nCMD gunicorn app:app\n"
JAVA = "--- # Dockerfile\nFROM eclipse-temurin:21\nCMD java -jar app.jar\n--- # pom.xml\n<project></project>\n"
CASES = {
    "no sign": (APP, "", "list"),
    "variable": (f"{APP}, environment: {{ENABLE_SCHEDULER: 'true'}}", "", "screen"),
    "variable that is off": (f"{APP}, environment: {{ENABLE_SCHEDULER: 'false'}}", "", "list"),
    "address of a scheduler": (f"{APP}, environment: {{SCHEDULER_URL: 'https://x.example.org'}}", "", "list"),
    "cron expression": (f"{APP}, environment: {{CLEANUP: '*/5 * * * *'}}", "", "screen"),
    "command": (f"{APP}, command: 'serve --with-cron'", "", "screen"),
    "library": (BUILT, DOCKERFILE + "--- # requirements.txt\nAPScheduler==3.10.4\n", "screen"),
    "other library": (BUILT, DOCKERFILE + "--- # requirements.txt\nflask==3.0.0\n", "list"),
    "annotation": (
        BUILT,
        JAVA + "--- # src/main/java/A.java\nclass A { @Scheduled(cron = X) void f() {} }\n",
        "screen",
    ),
    "proxy": ("image: 'nginx:1.27'", "", "never"),
    "dashboard": ("image: 'grafana/grafana:11.0.0'", "", "never"),
    "product": ("image: 'quay.io/keycloak/keycloak:25', environment: {KC_SCHEDULED_INTERVAL: 60}", "", "never"),
}


@pytest.mark.parametrize("name", CASES)
def test_where_the_question_is_asked(name):
    fields, files, where = CASES[name]
    compose = f"--- # compose.yaml\nservices:\n  web: {{{fields}, deploy: {{replicas: 3}}}}\n"
    report = lint(HEAD + compose + files, select=None)
    assert ("services.web.singleton" in [question.path for question in report.questions]) == (where != "never")
    assert ("services.web.singleton" in [question.path for question in first_questions(report)]) == (where == "screen")


def test_an_answer_for_one_service_does_not_close_the_question_for_a_scheduler():
    services = "services: {web: {replicas: 3, singleton: false}, cron: {replicas: 2}, cart: {replicas: 2}}"
    paths = [question.path for question in first_questions(lint(HEAD.replace("from: auto\n", "") + services))]
    assert [path for path in paths if path.endswith("singleton")] == ["services.cron.singleton"]
