"""The comment on a pull or merge request, against a stand-in for each host on loopback."""

import json
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Event, Thread
from urllib.parse import parse_qs, urlparse

import pytest

from archlint.cli import comment

pytestmark = pytest.mark.tier("ci")

OLD_MARK = "<!-- archlint report -->"
OLD_REPORT = Path(__file__).with_name("old_reports") / "markdown.failed-change.txt"


class Api(BaseHTTPRequestHandler):
    """`server.fault` is a method and the bytes that it gets in place of its answer; None for an answer without end."""

    def handle_request(self):
        server = self.server
        url = urlparse(self.path)
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"] or 0)) or "{}").get("body")
        server.asked.append(url.path)
        if self.command in server.fault:
            raw = server.fault[self.command]
            return server.released.wait() if raw is None else self.wfile.write(raw)
        status, answer = 200, {}
        if url.path == "/user":
            status, answer = (403, {}) if server.account.endswith("[bot]") else (200, {server.name: server.account})
        elif self.command == "GET":
            page = int(parse_qs(url.query)["page"][0])
            notes = [
                {"id": n, "body": text, server.key: {server.name: by}} for n, (by, text) in enumerate(server.notes)
            ]
            answer = notes[(page - 1) * 100 : page * 100]
        elif self.command == "POST":
            server.notes.append([server.account, body])
        else:
            server.notes[int(url.path.rpartition("/")[2])][1] = body
        return self.wfile.write(reply(status, json.dumps(answer)))

    do_GET = do_POST = do_PATCH = do_PUT = handle_request  # noqa: N815 - the names that the server looks for


def reply(status, text="{}", header="Server: test"):
    return f"HTTP/1.0 {status} X\r\n{header}\r\n\r\n{text}".encode()


@pytest.fixture(params=["github", "github with a token of a person", "gitlab"])
def host(request, tmp_path, capsys, monkeypatch):
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    server = ThreadingHTTPServer(("127.0.0.1", 0), Api)
    server.notes = []
    server.asked = []
    server.fault = {}
    server.released = Event()
    api = f"http://127.0.0.1:{server.server_port}"
    event = tmp_path / "event.json"
    event.write_text('{"pull_request": {"number": 7}}')
    if request.param == "gitlab":
        server.account = "project_42_bot_1f"
        server.key = "author"
        server.name = "username"
        job = "CI_JOB_NAME"
        known = {"ARCHLINT_GITLAB_TOKEN": "t", "CI_API_V4_URL": api, "CI_PROJECT_ID": "42", "CI_MERGE_REQUEST_IID": "7"}
    else:
        server.account = "github-actions[bot]" if request.param == "github" else "release-robot"
        server.key = "user"
        server.name = "login"
        job = "GITHUB_JOB"
        known = {
            "GITHUB_TOKEN": "t",
            "GITHUB_API_URL": api,
            "GITHUB_REPOSITORY": "a/b",
            "GITHUB_EVENT_PATH": str(event),
        }

    def run(report, name="shop", folder=".", **more):
        if report is not None:
            (tmp_path / "report.md").write_text(report)
        assert comment.main([str(tmp_path / "report.md"), folder], {**known, job: name, **more}) == 0
        return capsys.readouterr().out.strip()

    server.run = run
    Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
    yield server
    server.released.set()
    server.shutdown()
    server.server_close()


def last_lines(host):
    return [text.rpartition("\n")[2] for _, text in host.notes]


def test_comments_of_others_stay_whatever_mark_they_have(host):
    host.run("copied")
    text = host.notes.pop()[1]
    others = [["ann", text], ["mirror[bot]", text], ["ann", f"{OLD_MARK}\nold"], [host.account, f"> {text}"]] * 30
    host.notes[:] = map(list, others)
    assert host.run("### archlint: passed, nothing to report") == "comment not posted: nothing to report"
    assert [host.run(text) for text in ("one", "one", "two")] == [
        "comment written", "the comment is up to date", "comment updated",
    ]  # fmt: skip
    assert (host.notes[:-1], last_lines(host)[-1]) == (others, "two")


def test_a_cost_alone_is_worth_a_comment(host):
    report = "### archlint: passed, no new findings\n\nCost a month: 243 USD → 4,290 USD."
    assert host.run(report) == "comment written"


def test_each_job_folder_and_key_has_its_own_comment(host):
    for push in "12":
        host.run(f"shop {push}")
        host.run(f"blog {push}", name="blog")
        host.run(f"billing {push}", folder="billing")
        host.run(f"strict {push}", ARCHLINT_COMMENT_KEY=f"--profile=strict\n--new-since={push * 40}")
    assert last_lines(host) == ["shop 2", "blog 2", "billing 2", "strict 2"]


@pytest.mark.parametrize("report", ["### archlint: failed, 2 new findings", "### archlint: passed, nothing to report"])
def test_a_comment_in_the_old_wording_is_updated_in_place(host, report):
    job = "931477fb318a" if host.key == "author" else "c99c960e3de2"  # as released, for GitLab and GitHub
    mark = f"<!-- archlint report by job {job} -->"
    host.notes.append([host.account, f"{mark}\n{OLD_REPORT.read_text(encoding='utf-8')}"])
    assert host.run(report) == "comment updated"
    assert host.notes == [[host.account, f"{mark}\n{report}"]]


@pytest.mark.parametrize("method", ["GET", "POST"])
@pytest.mark.parametrize(
    ("answer", "said"),
    [
        (b"", "cut short"),
        (b"no HTTP\r\n", "cut short"),
        (reply(200, "[", "Content-Length: 99"), "cut short"),
        (reply(200, "<html>maintenance</html>"), "didn't return JSON"),
        (reply(302, header="Location: /login"), "returned HTTP 302$"),
        (reply(502, "<html>"), "returned HTTP 502$"),
        (reply(401), "the token is invalid or has expired$"),
        (reply(403), "needs write permission"),
        (reply(403, '{"message": "You have exceeded a secondary rate limit."}'), "(rate limited)"),
        (reply(403, '{"message": "You have triggered an abuse detection mechanism."}'), "(rate limited)"),
        (reply(403, header="X-RateLimit-Remaining: 0"), "(rate limited)"),
    ],
)
def test_a_host_that_fails_is_one_line(host, method, answer, said):
    host.fault[method] = answer
    line = host.run("one")
    assert line.startswith("comment not posted: ")
    assert said in f"{line}$"
    assert "/login" not in host.asked


def test_an_answer_of_another_shape_is_no_list_of_comments(host):
    host.fault["GET"] = reply(200, '{"message": "moved"}')
    assert host.run("one") == "comment not posted: the server didn't return a list of comments"
    host.fault["GET"] = reply(200, '[null, 3, {"user": null, "body": null}]')
    assert host.run("one") == "comment written"


def test_a_host_that_never_answers_is_given_up(host, monkeypatch):
    monkeypatch.setattr(comment, "SECONDS_IN_TOTAL", 0)
    host.fault["GET"] = None
    assert host.run("one") == "comment not posted: timed out after 0s"


def test_a_report_that_is_not_there(host):
    assert "No such file" in host.run(None)
    assert "this change was not checked" in str(host.notes)
