"""`import prometheus` against servers that fail. tests/real/test_prometheus.py has the figures."""

import base64
import gzip
import json
import shutil
import socket
import ssl
import struct
import subprocess
import threading
from contextlib import nullcontext, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qs, parse_qsl

import pytest

from archlint.cli.main import main
from archlint.editing.values import edited
from archlint.files.errors import UsageError
from archlint.manifest.loading import load
from archlint.prometheus import client

MANIFEST = "archlint: 1\nsystem: {name: shop}\nservices:\n  web:\n    tier: critical  # typed\n"
WINDOW = ("--window", "1h", "--until", "2026-11-01")
PAGE = b"<!DOCTYPE html><title>Sign in</title>"


class Handler(BaseHTTPRequestHandler):
    """Has two instances of web in `up`. `server.queries` may answer a range query in its place."""

    def do_GET(self):
        self.server.seen.append((self.path, self.headers))
        self.reply(200, {"status": "success", "data": ["up"]})

    def do_POST(self):
        self.server.seen.append((self.path, self.headers))
        self.form = {
            key: values[0]
            for key, values in parse_qs(self.rfile.read(int(self.headers["Content-Length"])).decode()).items()
        }
        with suppress(OSError):
            self.server.queries(self)

    def answer(self, **more):
        times = range(int(self.form["start"]), int(self.form["end"]) + 1, int(self.form["step"]))
        result = [{"metric": {}, "values": [[at, "2"] for at in times]}]
        self.reply(200, {"status": "success", "data": {"resultType": "matrix", "result": result}, **more})

    def reply(self, status, body, **headers):
        body = body if isinstance(body, bytes) else json.dumps(body).encode()
        self.send_response(status)
        for name, value in ({"Content_Length": len(body)} | headers).items():
            self.send_header(name.replace("_", "-"), str(value))
        self.end_headers()
        self.wfile.write(body)

    def drip(self):
        self.wfile.write(b"HTTP/1.1 200 OK\r\nX-Slow: ")
        while not self.server.done.wait(0.05):
            self.wfile.write(b"x")

    def log_message(self, *_):
        pass


@pytest.fixture
def serve():
    servers = []

    def start(queries=Handler.answer, context=None):
        server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        server.queries = queries
        server.seen = []
        server.done = threading.Event()
        server.url = f"{'https' if context else 'http'}://127.0.0.1:{server.server_port}"
        if context:
            server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        servers.append(server)
        return server

    yield start
    for server in servers:
        server.done.set()
        server.shutdown()
        server.server_close()


@pytest.fixture
def run(tmp_path, monkeypatch, capsys):
    """The exit code, and all that is printed."""
    monkeypatch.chdir(tmp_path)
    for variable in (client.TOKEN, client.PASSWORD):
        monkeypatch.delenv(variable, raising=False)
    Path("archlint.yaml").write_text(MANIFEST)
    return lambda *arguments: (main(list(arguments)), "".join(capsys.readouterr()))


@pytest.fixture
def write(run):
    return lambda url, *more: run("import", "prometheus", url, "--into", "archlint.yaml", "--write", *WINDOW, *more)


def error(text):
    return {"status": "error", "errorType": "execution", "error": text}


FAILURES = {
    "no answer": (lambda h: h.server.done.wait(), "timed out after 0.5s"),
    "byte by byte": (Handler.drip, "timed out after 0.5s"),
    "a login": (lambda h: h.reply(200, PAGE), "returned HTML"),
    "a proxy": (lambda h: h.reply(502, PAGE), "returned HTTP 502 with HTML"),
    "no token": (lambda h: h.reply(401, b"Unauthorized"), "denied access with HTTP 401"),
    "no tenant": (lambda h: h.reply(401, b"no org id"), "set your tenant with --tenant"),
    "a warning": (
        lambda h: h.answer(warnings=["store eu-1 is down"]),
        "returned a partial response (store eu-1 is down)",
    ),
    "isPartial": (lambda h: h.answer(isPartial=True), "returned a partial response"),
    "a limit": (lambda h: h.reply(422, error("too many samples")), "returned HTTP 422 (too many samples)"),
    "429": (lambda h: h.reply(429, b"", Retry_After=3600), "is rate limiting queries"),
    "half a body": (lambda h: h.reply(200, b'{"status": "succ', Content_Length=99), "truncated or non-HTTP response"),
    "no body": (lambda h: None, "truncated or non-HTTP response"),
    "other JSON": (lambda h: h.reply(200, [1]), "something other than Prometheus JSON"),
    "other data": (
        lambda h: h.reply(200, {"status": "success", "data": {"result": [3]}}),
        "isn't in the Prometheus API format",
    ),
    "large": (lambda h: h.reply(200, gzip.compress(bytes(2**25 + 1), 1), Content_Encoding="gzip"), "more than 32 MiB"),
    "many series": (lambda h: h.reply(200, {"status": "success", "data": {"result": [{}] * 20_001}}), "20,000 series"),
}


@pytest.mark.tier("ci")
@pytest.mark.parametrize("failure", FAILURES)
def test_a_server_that_fails_is_named_and_nothing_is_written(serve, write, failure, monkeypatch):
    monkeypatch.setattr(client, "GATEWAY_PAUSES", (0, 0))
    queries, cause = FAILURES[failure]
    code, printed = write(serve(queries).url, *(("--timeout", "500ms") if "timed out" in cause else ()))
    assert (code, Path("archlint.yaml").read_text()) == (2, MANIFEST)
    assert cause in printed


def test_a_closed_port_is_no_drift(run):
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        url = f"http://127.0.0.1:{closed.getsockname()[1]}"
        code, printed = run("drift", "archlint.yaml", "--against", "prometheus", url, *WINDOW)
    assert (code, "refused the connection" in printed) == (2, True)


def test_nothing_that_matches_is_no_agreement(serve, run):
    server = serve(lambda h: h.reply(200, {"status": "success", "data": {"result": []}}))
    code, printed = run("drift", "archlint.yaml", "--against", "prometheus", server.url, *WINDOW)
    assert (code, "there is nothing to compare" in printed) == (2, True)


def test_a_pause_after_429(serve, write, monkeypatch):
    pauses = []
    refusals = [{}, {"Retry_After": 7}]
    monkeypatch.setattr(client.time, "sleep", pauses.append)
    server = serve(lambda h: h.reply(429, b"", **refusals.pop()) if refusals else h.answer())
    assert (write(server.url)[0], pauses) == (0, [7, 2])


def test_a_passing_failure_of_a_gateway_is_tried_again(serve, write, monkeypatch):
    pauses = []
    failures = [504, 503, 502]
    monkeypatch.setattr(client.time, "sleep", pauses.append)
    server = serve(lambda h: h.reply(failures.pop(), PAGE) if failures else h.answer())
    assert (write(server.url)[0], pauses) == (0, [1, 2, 4])


def test_a_connection_that_breaks_is_tried_again(serve, write, monkeypatch):
    def reset(h):
        h.connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        h.connection.close()

    pauses = []
    breaks = [reset, FAILURES["half a body"][0], FAILURES["no body"][0]]
    monkeypatch.setattr(client.time, "sleep", pauses.append)
    server = serve(lambda h: breaks.pop()(h) if breaks else h.answer())
    assert (write(server.url)[0], pauses) == (0, [1, 2, 4])


@pytest.mark.parametrize("status", [400, 422])
def test_a_server_that_refuses_the_parameters_of_others_is_asked_without_them(serve, write, status):
    refused = []

    def queries(h):
        if set(h.form) == {"query", "start", "end", "step", "timeout"}:
            return h.answer()
        refused.append(h.form)
        return h.reply(status, {"error": {"code": status, "message": 'Unknown name "dedup"'}})

    assert (write(serve(queries).url)[0], len(refused)) == (0, 1)


def test_no_request_spans_more_than_a_day(serve, write):
    forms = []
    server = serve(lambda h: (forms.append(h.form), h.answer()))
    assert write(server.url, "--window", "3d")[0] == 0
    listed = [dict(parse_qsl(path.partition("?")[2])) for path, _ in server.seen if "?" in path]
    assert max(int(form["end"]) - int(form["start"]) for form in forms + listed) == 86_400


def test_a_query_that_is_too_large_is_halved_and_hints_are_no_failure(serve, write):
    def queries(h):
        is_long = int(h.form["end"]) - int(h.form["start"]) > 1000
        h.reply(503, error("timed out")) if is_long else h.answer(warnings=["PromQL info: may not be a counter"])

    assert write(serve(queries).url)[0] == 0
    assert "replicas: measured 2 on 2026-11-01 over 1h" in Path("archlint.yaml").read_text()


TIMEOUTS = {
    "Prometheus": lambda h: h.reply(503, error("query timed out in expression evaluation")),
    "a query frontend": lambda h: h.reply(500, b"rpc error: context deadline exceeded"),
    "a gateway": lambda h: h.reply(504, PAGE),
    "archlint": None,
}


@pytest.mark.parametrize("ended_by", TIMEOUTS)
def test_a_query_that_times_out_is_halved_and_not_waited_for_again(serve, write, monkeypatch, ended_by):
    slow = []
    send = client.Client._send

    def is_slow(form):
        return int(form["end"]) - int(form["start"]) > 1000

    def send_in_time(self, request):
        if request.data and is_slow(form := dict(parse_qsl(request.data.decode()))):
            slow.append(form)
            if ended_by == "archlint":
                raise TimeoutError
        return send(self, request)

    monkeypatch.setattr(client.Client, "_send", send_in_time)
    assert write(serve(lambda h: TIMEOUTS[ended_by](h) if is_slow(h.form) else h.answer()).url)[0] == 0
    assert "replicas: measured 2 on 2026-11-01 over 1h" in Path("archlint.yaml").read_text()
    assert len(slow) == 2  # the hour, and its first half


def test_prefix_tenant_and_credentials(serve, write, monkeypatch):
    server = serve(lambda h: h.answer() if h.form["partial_response"] == "false" else None)
    Path("token").write_text("t0ken\r\n", encoding="utf-16")
    assert write(f"{server.url}/select/0/prometheus/", "--tenant", "a|b", "--token-file", "token")[0] == 0
    assert {(path.partition("/api/v1/")[0], h["X-Scope-OrgID"], h["Authorization"]) for path, h in server.seen} == {
        ("/select/0/prometheus", "a|b", "Bearer t0ken")
    }
    monkeypatch.setenv(client.PASSWORD, "pä ss")
    assert write(server.url.replace("//", "//me%40shop@"))[0] == 0
    assert base64.b64decode(server.seen[-1][1]["Authorization"].removeprefix("Basic ")).decode() == "me@shop:pä ss"


def test_no_redirect_is_followed(serve, write, monkeypatch):
    monkeypatch.setenv(client.TOKEN, "t0ken")
    other = serve()
    code, printed = write(serve(lambda h: h.reply(302, b"", Location=f"{other.url}/login?state=1")).url)
    assert (code, other.seen) == (2, [])
    assert f"redirects to {other.url}/login, but" in printed


@pytest.mark.parametrize(
    ("url", "token", "is_rejected"),
    [
        ("http://metrics.example.com", "t0ken", True),
        ("HTTP://localhost.example.com:9090", "t0ken", True),
        ("http://me:t0ken@metrics.example.com", None, True),
        ("http://metrics.example.com", None, False),
        ("https://metrics.example.com", "t0ken", False),
        ("http://localhost:9090", "t0ken", False),
        ("http://[::1]:9090", "t0ken", False),
    ],
)
def test_credentials_need_https_except_on_loopback(url, token, is_rejected):
    # A client connects only for a query, so nothing is sent here.
    with pytest.raises(UsageError, match="HTTPS") if is_rejected else nullcontext():
        client.Client(client.Access(url, 1, token=token))


def test_no_credential_is_printed(serve, run, write, monkeypatch):
    server = serve(lambda h: h.reply(403, f"{h.headers['Authorization'].split()[1]} hunter2 is wrong".encode()))
    url = server.url.replace("//", "//me:hunter2@")
    printed = [write(url), write(f"{url}/?x=*"), write(url.replace("http", "ftp")), write(url.removeprefix("http://"))]
    printed += [run("import", "auto", url), run("import", "auto", ".", "--with", url)]
    printed += [run("check", "--from", "prometheus", url), write(f"{url}/?x=*".removeprefix("http://"))]
    monkeypatch.setenv(client.TOKEN, "hunter2")
    printed += [write(server.url), write(url)]
    monkeypatch.setenv(client.TOKEN, "hunter2\nX: y")
    printed += [write(server.url)]
    assert {code for code, _ in printed} == {2}
    assert [text for _, text in printed if "hunter2" in text or "bWU6aHVudGVy" in text] == []


def test_only_the_command_line_of_import_and_drift_names_a_server(serve, run):
    server = serve()
    for command in (
        ("check", "--from", "prometheus", server.url),
        ("check", "--from", "auto", ".", "--with", f"prometheus={server.url}"),
    ):
        code, printed = run(*command)
        assert (code, "only `import` and `drift` can query Prometheus" in printed) == (2, True), printed
    Path("archlint.toml").write_text(f"metrics.url = '{server.url}'")
    assert "unknown key" in run("import", "auto", ".")[1]
    assert server.seen == []


@pytest.mark.skipif(not shutil.which("openssl"), reason="openssl is not installed")
def test_a_ca_of_your_own(serve, write):
    make = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out ca -subj /CN=test"
    subprocess.run(
        ["openssl", *make.split(), "-addext", "subjectAltName=IP:127.0.0.1"], check=True, capture_output=True
    )
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain("ca", "key")
    server = serve(context=context)
    assert "an untrusted certificate" in write(server.url)[1]
    assert "contains no PEM certificate" in write(server.url, "--ca-file", "archlint.yaml")[1]
    assert server.seen == []
    assert write(server.url, "--ca-file", "ca")[0] == 0


@pytest.mark.parametrize(
    ("option", "value"), [("--window", "30"), ("--window", "5s"), ("--until", "yesterday"), ("--timeout", "0s")]
)
def test_an_option_that_cannot_be_read(serve, write, option, value):
    code, printed = write(serve().url, option, value)
    assert (code, printed.startswith(f"error: {option} {value}: expected")) == (2, True)


HEAD = "archlint: 1\nsystem: {name: shop}\ndatastores: {db: {}}\n"


@pytest.mark.parametrize(
    ("before", "after"),
    [
        (
            "services:\r\n  web:\r\n    replicas: 2  # two\r\n    calls:\r\n    - db  # one\r\n",
            "services:\r\n  web:\r\n    replicas: 3  # two\r\n"
            "    calls:\r\n    - {to: db, pool: {hold: 5ms}}  # one\r\n",
        ),
        (
            'services: {web: {replicas: 2, calls: ["db"]}}',
            'services: {web: {replicas: 3, calls: [{to: "db", pool: {hold: 5ms}}]}}',
        ),
    ],
)
def test_only_the_named_values_change(before, after):
    values = {("services", "web", "replicas"): 3, ("services", "web", "calls", 0, "pool", "hold"): "5ms"}
    assert edited(load((HEAD + before).encode(), "a"), values).manifest.document.text == HEAD + after


def test_an_empty_component_becomes_a_block():
    manifest = load(f"{HEAD}services:\n  web: {{}}\n  api: {{}}  # later\n".encode(), "a")
    text = edited(
        manifest, {("services", name, "load", "peak"): "5/s" for name in ("web", "api")}
    ).manifest.document.text
    assert text == HEAD + "services:\n  web:\n    load: {peak: 5/s}\n  api: {load: {peak: 5/s}}  # later\n"


@pytest.mark.parametrize("newline", ["\n", "\r\n"])
@pytest.mark.parametrize(
    ("above", "below"),
    [
        ("  web:\n    replicas: 2\n    # capacity: 5/s\n", ""),
        ("  web:\n    replicas: 2\n\n    # capacity:\n      # per_replica: 5/s\n", "\n# Stores\n  #   follow.\n"),
        ("  web:\n    replicas: 2\n#    capacity: 5/s\n#     zones: [a]\n", "# caches: {}\n"),
        ("  web:\n    calls:\n      - db  # for orders,\n            # and for carts\n", ""),
        (
            "  web: {replicas: 2}\n    # one in each zone\n",
            "    # archlint: ignore[LAW120] can wait\ncaches: {a: {}}\n",
        ),
        ("", "  # The shop\n  web:\n    description: |+\n      Sells.\n\n"),
    ],
)
def test_a_new_component_takes_no_comment_of_another(above, below, newline):
    def text(middle):
        return f"{HEAD}services:\n{above}{middle}{below}".replace("\n", newline)

    added = edited(load(text("").encode(), "a"), {("services", "api", "replicas"): 3})
    assert added.manifest.document.text == text("  api:\n    replicas: 3\n")


def test_an_ignore_stays_on_the_line_of_its_field():
    ignore = "  # archlint: ignore[LAW120] can wait"
    manifest = load(f"{HEAD}services:\n  web: {{replicas: 1}}{ignore}\n".encode(), "a")
    values = {("services", "web", "load", field): "5/s" for field in ("peak", "mean")}
    values |= {("services", "web", "origins", f"load.{field}"): f"read {'a' * 60}:1" for field in ("peak", "mean")}
    line = edited(manifest, values).manifest.document.text.splitlines()[-1]
    assert (line.startswith("  web: {replicas: 1, load:"), line.endswith(ignore)) == (True, True)


def test_a_manifest_in_json_stays_json(serve, write):
    Path("archlint.yaml").write_text('{"archlint": 1, "system": {"name": "shop"}, "services": {"web": {}}}')
    for window in ("1h", "2h"):
        assert write(serve().url, "--window", window)[0] == 0
        web = json.loads(Path("archlint.yaml").read_text())["services"]["web"]
        assert f"over {window}" in web["origins"]["replicas"]


def test_an_invalid_technology_file_is_a_usage_error(serve, run):
    Path("archlint.yaml").write_text(MANIFEST + "datastores: {db: {technology: abacus}}\n")
    Path("archlint.toml").write_text('technologies = ["own"]\n')
    Path("own").mkdir()
    Path("own/abacus.yaml").write_text(
        "slug: abacus\nname: A\nkinds: [datastore]\nsettings: [{key: k, unit: parsecs}]\n"
    )
    code, output = run("import", "prometheus", serve().url, "--into", "archlint.yaml", *WINDOW)
    assert code == 2, output
    assert "abacus.yaml:4:27: " in output
