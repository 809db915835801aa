"""Keep one comment with the report on a pull or merge request: `python -P -m archlint.cli.comment REPORT.md [FOLDER]`.

Reads what GitHub and GitLab tell a pipeline in its environment. The older comment of the same author and job is
replaced, and none is written while nothing changes.
"""

from __future__ import annotations

import hashlib
import json
import os
import re
import sys
from collections.abc import Iterator, Mapping
from contextlib import suppress
from http.client import HTTPException
from threading import Thread
from typing import Any
from urllib.error import HTTPError
from urllib.parse import quote
from urllib.request import HTTPRedirectHandler, Request, build_opener

from msgspec import Struct

from archlint.files.ci import open_merge_requests
from archlint.report.comment_heading import HEADING_START, QUIET_HEADINGS

NO_REPORT = (
    f"{HEADING_START}this change was not checked\n\narchlint exited without a report. See the job log for details.\n"
)
MAX_COMMENT_LENGTH = 65_000
"""Characters: GitHub takes 65,536, GitLab a million."""
SECONDS, SECONDS_IN_TOTAL = 30, 120
PAGE, MAX_PAGES = 100, 100
ACCESS_DENIED = (401, 403, 404)
"""Both hosts answer 404 for what a token may not see."""


class CommentApi(Struct, frozen=True):
    """The API for the comments of one pull or merge request. `edit` plus an id is the URL of one comment.

    `change` is the HTTP method that edits. `user` is the URL that says whose token it is; if that fails, `usual_author`
    is a pattern for the name. `job` distinguishes this job from the others of the pipeline.
    """

    comments: str
    edit: str
    headers: Mapping[str, str]
    change: str
    user: str
    usual_author: str
    job: str


def host_of(environment: Mapping[str, str]) -> CommentApi | None:
    """Return the GitHub or GitLab API that the pipeline's environment describes.

    None outside of a pull or merge request, or without a token. Raises KeyError for a variable that is not set.
    """
    if (token := environment.get("GITHUB_TOKEN")) and (pull := _pull_request_number(environment)):
        api = environment["GITHUB_API_URL"]
        base = f"{api}/repos/{environment['GITHUB_REPOSITORY']}/issues"
        headers = {"Authorization": f"Bearer {token.strip()}", "Accept": "application/vnd.github+json"}
        author = re.escape(environment.get("ARCHLINT_COMMENT_AUTHOR") or "github-actions[bot]")
        job = _job_id(environment, "GITHUB_WORKFLOW", "GITHUB_JOB")
        return CommentApi(f"{base}/{pull}/comments", f"{base}/comments/", headers, "PATCH", f"{api}/user", author, job)
    if (token := environment.get("ARCHLINT_GITLAB_TOKEN")) and (number := _merge_request_number(environment)):
        api = environment["CI_API_V4_URL"]
        # The pipeline of a fork runs in the fork, and its request belongs to the target project.
        project = quote(environment.get("CI_MERGE_REQUEST_PROJECT_ID") or environment["CI_PROJECT_ID"], safe="")
        notes = f"{api}/projects/{project}/merge_requests/{number}/notes"
        author = r"(?:project|group)_\d+_bot\w*"
        job = _job_id(environment, "CI_JOB_NAME")
        return CommentApi(notes, f"{notes}/", {"PRIVATE-TOKEN": token.strip()}, "PUT", f"{api}/user", author, job)
    return None


def _job_id(environment: Mapping[str, str], *names: str) -> str:
    """Return a short hash that identifies this job across pushes; empty if none of the variables is set."""
    # The jobs of a matrix share a name on GitHub, and differ by ARCHLINT_COMMENT_KEY: the action's `args`.
    parts = [environment.get(name, "") for name in (*names, "ARCHLINT_COMMENT_KEY")]
    without_commits = re.sub(r"\b[0-9a-f]{40}\b", "", "\0".join(parts))  # commit hashes change with each push
    return hashlib.sha256(os.fsencode(without_commits)).hexdigest()[:12] if any(parts) else ""


def _pull_request_number(environment: Mapping[str, str]) -> int | None:
    """Return the number of the pull request in GitHub's event file, or None."""
    path = environment.get("GITHUB_EVENT_PATH")
    if not path or not os.path.isfile(path):
        return None
    with open(path, encoding="utf-8") as stream:
        event = json.load(stream)
    number = _member(_member(event, "pull_request"), "number")
    return number if isinstance(number, int) else None


def _merge_request_number(environment: Mapping[str, str]) -> str:
    """Return the number of the pipeline's merge request, or of the only one that its branch has in this project."""
    if number := environment.get("CI_MERGE_REQUEST_IID"):
        return number
    # The default branch is only compared with its last push, which is not what its merge request changes.
    if environment.get("CI_COMMIT_BRANCH") == environment.get("CI_DEFAULT_BRANCH"):
        return ""
    own = [number for project, number in open_merge_requests(environment) if project == environment["CI_PROJECT_PATH"]]
    return own[0] if len(own) == 1 else ""


def upsert_comment(host: CommentApi, report: str, folder: str = ".") -> str:
    """Write, replace or leave the report's comment, and return which was done.

    Each job has one comment for each folder that it checks.
    """
    mark = _mark(folder, host.job)
    old_comment = _comment_with_mark(host, mark)
    if old_comment is None and report.startswith(QUIET_HEADINGS):
        return "comment not posted: nothing to report"
    body = f"{mark}\n{report}"
    if len(body) > MAX_COMMENT_LENGTH:
        body = body[:MAX_COMMENT_LENGTH].rpartition("\n")[0] + "\n\nTruncated. See the pipeline log for the rest."
    if old_comment is not None and old_comment["body"].strip() == body.strip():
        return "the comment is up to date"
    if old_comment is None:
        _request_json(host, host.comments, "POST", {"body": body})
        return "comment written"
    _request_json(host, f"{host.edit}{old_comment['id']}", host.change, {"body": body})
    return "comment updated"


def _comment_with_mark(host: CommentApi, mark: str) -> dict[str, Any] | None:
    comments = list(_own_comments(host))
    # Only the start counts, because a reply that quotes the comment contains the mark too.
    return next((comment for comment in comments if comment["body"].startswith(mark)), None)


def _mark(folder: str, job: str) -> str:
    """Return the hidden first line that identifies the comment of a job and folder."""
    folder_text = "" if folder == "." else f" of {quote(folder)}"
    job_text = f" by job {job}" if job else ""
    return f"<!-- archlint report{folder_text}{job_text} -->"


def _own_comments(host: CommentApi) -> Iterator[dict[str, Any]]:
    """Yield the comments on the request that the token's user wrote."""
    author = _author_pattern(host)
    for page in range(1, MAX_PAGES + 1):
        comments = _request_json(host, f"{host.comments}?per_page={PAGE}&page={page}", "GET")
        if not isinstance(comments, list):
            raise ValueError("the server didn't return a list of comments")
        for comment in comments:
            name = _user_name(_member(comment, "user") or _member(comment, "author"))
            if re.fullmatch(author, name) and isinstance(comment.get("body"), str) and "id" in comment:
                yield comment
        if len(comments) < PAGE:
            return


def _author_pattern(host: CommentApi) -> str:
    """Return a regular expression for the name of the token's user."""
    try:
        return re.escape(_user_name(_request_json(host, host.user, "GET"))) or host.usual_author
    except HTTPError as error:
        # The token of a GitHub workflow or app may not ask whose it is.
        if error.code in ACCESS_DENIED:
            error.close()
            return host.usual_author
        raise


def _user_name(user: object) -> str:
    return str(_member(user, "login") or _member(user, "username") or "")


def _member(value: object, key: str) -> Any:
    """Return the value of a key if `value` is a JSON object, else None."""
    return value.get(key) if isinstance(value, dict) else None


class _NoRedirects(HTTPRedirectHandler):
    """Rejects redirects: urllib would send the token to the new address, and turn a POST into a GET."""

    def redirect_request(self, *_: Any, **__: Any) -> None:
        return None


def _request_json(host: CommentApi, url: str, method: str, data: object = None) -> Any:
    """Send a request to the host's API, and return its JSON answer."""
    content = None if data is None else json.dumps(data).encode()
    headers = {**host.headers, "Content-Type": "application/json", "User-Agent": "archlint"}
    with build_opener(_NoRedirects).open(Request(url, content, headers, method=method), timeout=SECONDS) as answer:
        text = answer.read()
    try:
        return json.loads(text or "null")
    except (ValueError, RecursionError) as error:
        raise ValueError("the server didn't return JSON. It may be under maintenance or behind a login") from error


def _post_report(arguments: list[str], environment: Mapping[str, str]) -> str:
    """Post the report as a comment, and return a line that says what happened, also after an error."""
    try:
        host = host_of(environment)
        if host is None:
            return "comment not posted: no pull request or no token"
        report_file = arguments[0]
        folder = arguments[1] if len(arguments) > 1 else "."
        return upsert_comment(host, _read_report(report_file), folder)
    except HTTPError as error:
        with error:
            return f"comment not posted: the server returned HTTP {error.code}{_cause(error)}"
    except KeyError as error:
        return f"comment not posted: the variable {error} is not set"
    except HTTPException:
        return "comment not posted: the response was cut short"
    except (OSError, ValueError) as error:
        return f"comment not posted: {error}"


def _read_report(path: str) -> str:
    """Return the text of the report file, or a "not checked" report if the file is missing."""
    try:
        with open(path, encoding="utf-8-sig", errors="replace") as stream:
            return stream.read()
    except FileNotFoundError as error:
        # There is no report after exit code 2. The comment on an earlier push must not look like this verdict.
        print(error)
        return NO_REPORT


def _cause(error: HTTPError) -> str:
    """Return the likely cause of an HTTP error as the end of a sentence: a rate limit, a bad token or no rights."""
    is_limited = error.headers.get("Retry-After") or error.headers.get("X-RateLimit-Remaining") == "0"
    with suppress(OSError, HTTPException):  # a secondary rate limit of GitHub may be a 403 without these headers
        is_limited = is_limited or bool(re.search(rb"(?i)rate limit|abuse detection", error.read(4096)))
    if error.code == 429 or is_limited:
        return " (rate limited)"
    if error.code == 401:
        return "; the token is invalid or has expired"
    return "; the job needs write permission on pull requests" if error.code in ACCESS_DENIED else ""


def main(arguments: list[str], environment: Mapping[str, str]) -> int:
    """Post the report, print the outcome, and return 0; return 2 only if no report is named.

    A comment that cannot be written fails no build: pull requests of forks have a read-only token.
    """
    if not arguments:
        print("usage: python -P -m archlint.cli.comment REPORT.md [FOLDER]", file=sys.stderr)
        return 2
    # Use a thread, because a socket timeout never fires on a response that trickles in byte by byte.
    outcomes = [f"comment not posted: timed out after {SECONDS_IN_TOTAL}s"]
    worker = Thread(target=lambda: outcomes.append(_post_report(arguments, environment)), daemon=True)
    worker.start()
    worker.join(SECONDS_IN_TOTAL)
    print(outcomes[-1])
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:], os.environ))
