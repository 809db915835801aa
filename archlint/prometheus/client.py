"""The HTTP API of Prometheus, Thanos, Mimir and VictoriaMetrics. Each failure is an error that names its cause."""

from __future__ import annotations

import json
import math
import re
import ssl
import time
import zlib
from base64 import b64encode
from collections.abc import Callable, Iterable, Iterator, Mapping
from concurrent.futures import Future
from email.message import Message
from http.client import HTTPException
from itertools import islice
from threading import Thread
from typing import Any
from urllib.error import HTTPError, URLError
from urllib.parse import SplitResult, unquote, urlencode, urlsplit, urlunsplit
from urllib.request import HTTPRedirectHandler, HTTPSHandler, ProxyHandler, Request, build_opener

from msgspec import Struct

from archlint.files.errors import UsageError
from archlint.manifest.text.credentials import HIDDEN, without_credentials
from archlint.queries.monitoring.promql import with_offset

Labels = Mapping[str, str]
Points = dict[int, float]
"""Values by Unix time. Values that are not finite numbers are left out."""

MOST_BYTES = 32 * 2**20
MOST_SERIES = 20_000
"""The limits for one response."""
TIMEOUTS_IN_TOTAL = 60
"""A whole run may take this many times the timeout of one query."""
PARALLEL_QUERIES = 4
PAUSES = (1, 2, 4, 8, 16)
"""Seconds to wait after each 429, unless the server sends `Retry-After`."""
GATEWAY_PAUSES = (1, 2, 4)
"""Seconds to wait after each 502, 503 or 504 of a gateway, and after each broken connection."""
LONGEST_PAUSE = 60
TOKEN, PASSWORD = "ARCHLINT_PROMETHEUS_TOKEN", "ARCHLINT_PROMETHEUS_PASSWORD"

_FULL_RESPONSE_PARAMETERS = {
    "partial_response": "false", "dedup": "true", "max_source_resolution": "0s",  # Thanos
    "deny_partial_response": "1", "nocache": "1",  # VictoriaMetrics, whose cache moves the times of a range
}  # fmt: skip
_CONNECTION_ERRORS = (
    HTTPException,
    ConnectionResetError,
    ConnectionAbortedError,
    BrokenPipeError,
    ssl.SSLEOFError,
    zlib.error,
)
_TIMEOUT_STATUSES = (408, 504, 524)
_TIMEOUT_TEXT = re.compile("timed out|timeout|deadline exceeded", re.IGNORECASE)
_LOOPBACK = ("localhost", "127.0.0.1", "::1")


class ServerError(UsageError):
    """A failure of the server, after which nothing can be measured."""


class TooLargeError(ServerError):
    """The query exceeds a limit of the server. It may succeed for a shorter time range."""


class TimedOutError(TooLargeError):
    """The server, a gateway or archlint has ended the query because it took too long."""


class BrokenOffError(ServerError):
    """The connection broke. The query may succeed on a new connection."""


class Access(Struct, frozen=True):
    """The connection settings from the command line and the environment. `timeout` is in seconds, for one query."""

    url: str
    timeout: float
    tenant: str | None = None
    ca_file: str | None = None
    token: str | None = None
    password: str | None = None


class _Response(Struct, frozen=True):
    status: int
    headers: Message
    body: bytes


class _NoRedirects(HTTPRedirectHandler):
    def redirect_request(self, *_: object, **__: object) -> None:
        return None


class Client:
    """A client of the Prometheus HTTP API.

    Raises UsageError for an address or credentials that cannot be used, and ServerError for each failed query.
    """

    def __init__(self, access: Access) -> None:
        parts = _parse_server_url(access.url)
        path = parts.path.rstrip("/").removesuffix("/api/v1")
        self._base = urlunsplit((parts.scheme, parts.netloc.rpartition("@")[2], path, "", ""))

        password = access.password or unquote(parts.password or "")
        self._headers = _headers(access, unquote(parts.username or ""), password)
        authorization = self._headers.get("Authorization", "").partition(" ")[2]
        if authorization and parts.scheme == "http" and parts.hostname not in _LOOPBACK:
            raise UsageError(
                f"archlint doesn't send a token or password to {parts.hostname} over plain HTTP; use HTTPS, or "
                "port forwarding to localhost, as with `kubectl port-forward`"
            )
        self._secrets = [secret for secret in (authorization, password) if secret]

        self._timeout = access.timeout
        self._deadline = time.monotonic() + TIMEOUTS_IN_TOTAL * access.timeout
        self._parallel_queries = PARALLEL_QUERIES
        self._extra_parameters = _FULL_RESPONSE_PARAMETERS
        self._paths_accepting_extras: set[str] = set()
        self._aligns_ranges: bool | None = None
        self.asked = 0

        proxies = ProxyHandler({} if parts.hostname in _LOOPBACK else None)
        tls = [HTTPSHandler(context=_tls_context(access.ca_file))] if parts.scheme == "https" else []
        self._opener = build_opener(_NoRedirects, proxies, *tls)

    def names(self, start: int, end: int, selector: str = "") -> list[str]:
        """Return the names of the metrics that match a selector between two Unix times.

        They come from the index alone, so some may have samples only just outside of that time.
        """
        return self.values("__name__", start, end, selector)

    def values(self, label: str, start: int, end: int, selector: str) -> list[str]:
        """Return the values of a label in the series that match a selector between two Unix times."""
        return self._fetch_list(f"label/{label}/values", start, end, selector)

    def labels(self, start: int, end: int, selector: str) -> list[str]:
        """Return the label names of the series that match a selector between two Unix times."""
        return self._fetch_list("labels", start, end, selector)

    def _fetch_list(self, path: str, start: int, end: int, selector: str) -> list[str]:
        """Return the list of names that an API path gives for a selector between two Unix times."""
        form = {"start": str(start), "end": str(end)} | ({"match[]": selector} if selector else {})
        names = self._fetch_data(path, form) or []
        if not isinstance(names, list):
            raise self._error("returned a response that isn't in the Prometheus API format")
        return [str(name) for name in names]

    def series(self, query: str, start: int, end: int, step: int) -> list[tuple[Labels, Points]]:
        """Run a range query and return the labels and points of each series.

        The points are at `start` and every `step` seconds up to `end`. A series may come in several parts. A native
        histogram is returned as its buckets.
        """
        misalignment = start % step
        if not misalignment or not self._aligns(start, step):
            return self._fetch_series(query, start, end, step)
        # The server only evaluates at multiples of the step, so query those, with an `offset` back to our times.
        shift = step - misalignment
        series = []
        if start < end:
            shifted = self._fetch_series(with_offset(query, shift), start + shift, end - misalignment, step)
            series = [(labels, _moved_back(points, shift)) for labels, points in shifted]
        # Fetch the last point with a 1s step, because its aligned time may be in the future, which some servers drop.
        return series + self._fetch_series(query, end, end, 1)

    def _aligns(self, timestamp: int, step: int) -> bool:
        """Return whether the server moves the times of a range to multiples of its step, as Thanos does.

        `timestamp` must be no multiple of `step`. The server is asked only once.
        """
        if self._aligns_ranges is None:
            answer = self._fetch_series("vector(1)", timestamp, timestamp, step)
            self._aligns_ranges = not any(timestamp in points for _, points in answer)
        return self._aligns_ranges

    def _fetch_series(self, query: str, start: int, end: int, step: int) -> list[tuple[Labels, Points]]:
        """Send one range query, and return the labels and points of each series."""
        form = {"query": query, "start": str(start), "end": str(end), "step": str(step)}
        data = self._fetch_data("query_range", form | {"timeout": f"{math.ceil(self._timeout)}s"})
        try:
            if len(data["result"]) > MOST_SERIES:
                raise self._error(f"returned more than {MOST_SERIES:,} series for one query; narrow `metrics.labels`")
            series: list[tuple[Labels, Points]] = []
            for row in data["result"]:
                if "values" in row:
                    labels = {str(label): str(value) for label, value in row["metric"].items()}
                    series.append((labels, _points(row["values"])))
            # Native histograms are only a fallback, because their buckets can't be added to classic ones.
            if not series:
                for row in data["result"]:
                    series.extend(_classic_buckets(row.get("histograms", ())))
            return series
        except (AttributeError, KeyError, OverflowError, TypeError, ValueError) as error:
            raise self._error("returned a response that isn't in the Prometheus API format") from error

    def each[T, R](self, ask: Callable[[T], R], items: Iterable[T]) -> Iterator[R]:
        """Yield `ask(item)` for each item in order, running a few in parallel."""
        waiting = iter(items)
        while started := [_run_in_thread(ask, item) for item in islice(waiting, self._parallel_queries)]:
            yield from (future.result() for future in started)

    def _fetch_data(self, path: str, form: dict[str, str]) -> Any:
        """Send a request to an API path and return the `data` of the response.

        If the server rejects the extra parameters, the request is sent again without them.
        """
        self.asked += 1
        extras = self._extra_parameters
        response = self._request_with_retries(path, form | extras)
        if response.status == 200:
            self._paths_accepting_extras.add(path)
        # Google's server rejects unknown parameters. On other servers, 422 means that a query is too large.
        elif extras and (
            response.status == 400 or (response.status == 422 and path not in self._paths_accepting_extras)
        ):
            response = self._request_with_retries(path, form)
            if response.status == 200:
                self._extra_parameters = {}
        return self._parse_response(response)

    def _request_with_retries(self, path: str, form: dict[str, str]) -> _Response:
        """Send a request and return the last response. Retry after a 429, a gateway error or a broken connection."""
        request = self._build_request(path, form)
        rate_limit_pauses = iter(PAUSES)
        gateway_pauses = iter(GATEWAY_PAUSES)
        while True:
            try:
                response = self._send_with_timeout(request)
            except BrokenOffError:
                if (pause := next(gateway_pauses, None)) is None:
                    raise
                time.sleep(pause)
                continue
            # Retrying a range that timed out won't help, so return and let the caller split it in half.
            if response.status in _TIMEOUT_STATUSES and "query" in form and form["start"] != form["end"]:
                return response

            if response.status == 429:
                pause = next(rate_limit_pauses, None)
            elif _is_gateway_error(response):
                pause = next(gateway_pauses, None)
            else:
                pause = None
            if pause is None:
                return response

            retry_after = response.headers.get("Retry-After", "").strip()
            seconds = int(retry_after[:9]) if retry_after.isdecimal() else pause
            if seconds > LONGEST_PAUSE:
                return response
            if response.status == 429:
                self._parallel_queries = 1
            time.sleep(seconds)

    def _build_request(self, path: str, form: dict[str, str]) -> Request:
        """Return a POST request for a PromQL query, and a GET request for anything else."""
        url = f"{self._base}/api/v1/{path}"
        encoded = urlencode(form)
        address, body = (url, encoded.encode()) if "query" in form else (f"{url}?{encoded}", None)
        return Request(address, body, self._headers)

    def _send_with_timeout(self, request: Request) -> _Response:
        """Send a request once and return the response. Raises ServerError on a timeout or a network error."""
        if time.monotonic() > self._deadline:
            total = TIMEOUTS_IN_TOTAL * self._timeout
            raise self._error(f"didn't finish within {total:g}s; shorten --window or raise --timeout")
        try:  # in a thread, because a socket timeout never fires on a response that arrives byte by byte
            return _run_in_thread(self._send, request).result(self._timeout)
        except (OSError, HTTPException, ValueError, zlib.error) as error:
            cause = error.reason if isinstance(error, URLError) else error
            if isinstance(cause, _CONNECTION_ERRORS):
                raise self._error("returned a truncated or non-HTTP response", BrokenOffError) from error
            kind = TimedOutError if isinstance(cause, TimeoutError) else ServerError
            raise self._error(self._describe_network_error(cause), kind) from error

    def _send(self, request: Request) -> _Response:
        """Send a request and return the decompressed response. Raises ServerError if its body is too large."""
        try:
            response = self._opener.open(request, timeout=self._timeout)
        except HTTPError as error:
            response = error
        with response:
            body = response.read(MOST_BYTES + 1)
            if len(body) <= MOST_BYTES and response.headers.get("Content-Length", str(len(body))) != str(len(body)):
                # The body is truncated, which the caller treats as a broken connection.
                raise HTTPException
            if len(body) <= MOST_BYTES and response.headers.get("Content-Encoding") == "gzip":
                body = zlib.decompressobj(wbits=31).decompress(body, MOST_BYTES + 1)
            if len(body) > MOST_BYTES:
                raise self._error(f"returned more than {MOST_BYTES >> 20} MiB for one query; narrow `metrics.labels`")
            return _Response(response.status, response.headers, body)

    def _describe_network_error(self, error: object) -> str:
        if isinstance(error, TimeoutError):
            return f"timed out after {self._timeout:g}s; raise --timeout"
        if isinstance(error, ssl.SSLCertVerificationError):
            return f"has an untrusted certificate ({error.verify_message}); pass your CA with --ca-file"
        if isinstance(error, ssl.SSLError):
            return f"failed with a TLS error ({error.reason}); check whether it uses http://"
        if isinstance(error, ConnectionRefusedError):
            return "refused the connection; check that it is running on this port"
        return f"cannot be reached: {self._redacted(getattr(error, 'strerror', None) or error)}"

    def _parse_response(self, response: _Response) -> Any:
        """Return the `data` of a successful response. Raises ServerError for a failed or partial one."""
        try:
            content = json.loads(response.body)
        except ValueError, RecursionError:
            content = None
        if response.status != 200 or not isinstance(content, dict) or content.get("status") != "success":
            raise self._error_for_response(response, content if isinstance(content, dict) else {})
        all_warnings = content.get("warnings") or []
        # Since Prometheus 2.48, warnings include PromQL hints, which don't mean that data is missing.
        warnings = [
            warning
            for warning in (all_warnings if isinstance(all_warnings, list) else [all_warnings])
            if not str(warning).startswith("PromQL ")
        ]
        if warnings or content.get("isPartial"):
            reason = f" ({self._redacted(warnings[0])})" if warnings else ""
            raise self._error(f"returned a partial response{reason}, so measurements would be too low")
        return content.get("data")

    def _error_for_response(self, response: _Response, content: Mapping[str, object]) -> ServerError:
        """Return the error for a failed response, with advice that fits its status code."""
        status = response.status
        is_html = response.body.removeprefix(b"\xef\xbb\xbf").lstrip()[:1] == b"<"
        text = "" if is_html else self._redacted(content.get("error") or response.body[:4096].decode(errors="replace"))
        summary = f"{status}"
        if text:
            summary += f" ({text})"
        elif is_html:
            summary += " with HTML"
        if 300 <= status < 400:
            target = self._redacted(response.headers.get("Location", "").partition("?")[0])
            return self._error(f"redirects to {target}, but archlint doesn't follow redirects; use the final URL")
        if status in (401, 403):
            advice = (
                "set your tenant with --tenant" if "org id" in text else f"check --tenant, and {TOKEN} or {PASSWORD}"
            )
            return self._error(f"denied access with HTTP {summary}; {advice}")
        if status == 404:
            return self._error(f"returned HTTP {summary}; the URL may need a path prefix, such as /prometheus")
        if status == 429:
            return self._error(f"is rate limiting queries with HTTP {summary}; try again later")
        if status == 200 and "error" not in content:
            body_kind = "HTML, not JSON" if is_html else "something other than Prometheus JSON"
            return self._error(f"returned {body_kind}; it may be behind a login, or this may be a dashboard URL")
        if status in _TIMEOUT_STATUSES or (status >= 422 and _TIMEOUT_TEXT.search(text)):
            return self._error(f"returned HTTP {summary}", TimedOutError)
        is_limit = status in (422, 503) and "error" in content
        return self._error(f"returned HTTP {summary}", TooLargeError if is_limit else ServerError)

    def _redacted(self, text: object) -> str:
        """Return a text on one line, without credentials, and cut to 200 characters."""
        # A server may repeat the credentials that it was sent.
        shown = str(text)
        for secret in self._secrets:
            shown = shown.replace(secret, HIDDEN)
        return without_credentials(" ".join(shown.split()))[:200]

    def _error(self, problem: str, kind: type[ServerError] = ServerError) -> ServerError:
        """Return an error with the message "Prometheus at URL", followed by `problem`."""
        return kind(f"Prometheus at {self._redacted(self._base)} {problem}")


def _headers(access: Access, user: str, password: str) -> dict[str, str]:
    """Return the HTTP headers with the credentials and the tenant. Raises UsageError if they are not usable."""
    headers = {"User-Agent": "archlint", "Accept": "application/json", "Accept-Encoding": "gzip"}
    if access.token and (user or password):
        raise UsageError("use either a token or a username and password for Prometheus, not both")
    if bool(user) != bool(password):
        raise UsageError(
            f"put the username in the URL (https://USER@HOST) and the password in {PASSWORD} or --password-file"
        )
    if access.token:
        headers["Authorization"] = f"Bearer {access.token}"
    elif user:
        headers["Authorization"] = "Basic " + b64encode(f"{user}:{password}".encode(errors="surrogateescape")).decode()
    if access.tenant:
        headers |= dict.fromkeys(("X-Scope-OrgID", "THANOS-TENANT"), access.tenant)
    if not all(value.isascii() and value.isprintable() for value in headers.values()):
        raise UsageError("the token or tenant for Prometheus must be one line of ASCII")
    return headers


def _tls_context(ca_file: str | None) -> ssl.SSLContext:
    """Return a TLS context that trusts the CA file, or the system's CAs for None. Raises UsageError."""
    try:
        return ssl.create_default_context(cafile=ca_file)
    except OSError as error:
        raise UsageError(f"--ca-file {ca_file} contains no PEM certificate") from error


def _is_gateway_error(response: _Response) -> bool:
    if response.status == 503:
        # Prometheus itself answers 503 with JSON, for a query that takes too long.
        return not response.body.startswith(b"{")
    return response.status in (502, 504)


def _parse_server_url(url: str) -> SplitResult:
    """Split a server's HTTP or HTTPS URL. Raises UsageError if it is invalid, or has a query or fragment."""
    try:
        parts = urlsplit(url.strip())
        is_address = parts.scheme in ("http", "https") and bool(parts.hostname) and parts.port != 0
    except ValueError:
        is_address = False
    if is_address and not parts.query and not parts.fragment:
        is_visible_ascii = all("!" <= character <= "~" for character in parts.geturl())
        if is_visible_ascii:
            return parts
    raise UsageError("prometheus expects a server URL, such as https://prometheus.example.com:9090")


def _points(values: Iterable[tuple[float, str]]) -> Points:
    """Return the samples of a response by Unix time, without those that are not finite."""
    return {round(timestamp): number for timestamp, text in values if math.isfinite(number := float(text))}


def _moved_back(points: Points, seconds: int) -> Points:
    return {timestamp - seconds: value for timestamp, value in points.items()}


def _classic_buckets(histograms: Iterable[tuple[float, Any]]) -> Iterator[tuple[Labels, Points]]:
    """Yield native histograms as the buckets of a classic one: the count of values that are at most `le`."""
    for timestamp, histogram in histograms:
        counts, total = {}, 0.0
        # Each native bucket is [rule, low, high, count].
        for low, high, count in sorted(tuple(map(float, bucket[1:])) for bucket in histogram.get("buckets", ())):
            counts[low] = total
            counts[high] = total + count
            total += count
        for bound, count in (counts | {math.inf: total}).items():
            yield {"le": str(bound)}, {round(timestamp): count}


def _run_in_thread[T, R](work: Callable[[T], R], item: T) -> Future[R]:
    """Start `work(item)` in a thread and return the future of its result."""
    future: Future[R] = Future()

    def run() -> None:
        """Run the work and put its result or its exception into the future."""
        try:
            future.set_result(work(item))
        except Exception as error:
            future.set_exception(error)

    # A daemon, so that neither a timeout nor Ctrl-C waits for it.
    Thread(target=run, daemon=True).start()
    return future
