"""Native histograms, and the names of OpenTelemetry as Prometheus 3 can keep them. No file can hold either."""

import json
import math
import struct
from urllib.request import ProxyHandler, Request, build_opener

import pytest

from tests.real.metrics import END
from tests.support.prometheus import Project, serving

pytestmark = pytest.mark.tier("ci")

WINDOW = ("--window", "20m", "--until", str(END))
TIMES = range(END - 1500, END + 1, 15)
DIRECT = build_opener(ProxyHandler({}))
SCHEMA = 2
"""Each bucket ends at 2 ** (1 / 4) times its beginning."""


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def field(number, value):
    """Of a protocol buffer."""
    if isinstance(value, int):
        return varint(number << 3) + varint(value)
    if isinstance(value, float):
        return varint(number << 3 | 1) + struct.pack("<d", value)
    return varint(number << 3 | 2) + varint(len(value)) + value


def series(name, labels, values):
    pairs = sorted({"__name__": name, **labels}.items())
    return field(1, b"".join([*(field(1, field(1, k.encode()) + field(2, v.encode())) for k, v in pairs), *values]))


def counter(name, rate, labels):
    return series(
        name, labels, (field(2, field(1, float(rate * (at - TIMES[0]))) + field(2, at * 1000)) for at in TIMES)
    )


def classic(name, rate, takes, labels):
    return counter(f"{name}_count", rate, labels) + counter(f"{name}_sum", rate * takes, labels)


def native(name, rate, takes, labels):
    """Each request takes the same time, of less than a second. Signed numbers are doubled, negative ones less 1."""
    span = field(1, -2 * math.ceil(math.log2(takes) * 2**SCHEMA) - 1) + field(2, 1)

    def histogram(at):
        count = rate * (at - TIMES[0] + 1)
        totals = field(1, count) + field(3, count * takes) + field(4, 2 * SCHEMA)
        return field(4, totals + field(11, span) + field(12, 2 * count) + field(15, at * 1000))

    return series(name, labels, map(histogram, TIMES))


def write(url, *all_series):
    body = b"".join(all_series)
    snappy = varint(len(body)) + b"\xfc" + struct.pack("<I", len(body) - 1) + body
    headers = {"Content-Type": "application/x-protobuf", "Content-Encoding": "snappy"}
    DIRECT.open(Request(f"{url}/api/v1/write", snappy, headers)).close()


@pytest.fixture(scope="module")
def url(program, tmp_path_factory):
    options = ("--web.enable-remote-write-receiver", "--enable-feature=native-histograms")
    with serving(program, tmp_path_factory.mktemp("prometheus"), *options) as url:
        yield url


@pytest.fixture
def project(url, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    return Project(url, capsys)


@pytest.fixture
def _version_3(url):
    with DIRECT.open(f"{url}/api/v1/status/buildinfo") as answer:
        if json.load(answer)["data"]["version"].startswith("2."):
            pytest.skip("names with dots need Prometheus 3")


def measured(project, name, forms, dot, seconds):
    """`name` serves 50/s in 200ms, of which 1/s fail; each request calls `name-api` twice, for 100ms."""
    server, client = (dot.join(("http", side, "request", "duration")) + seconds for side in ("server", "client"))
    status = dot.join(("http", "response", "status_code"))
    address = f"server{dot}address"
    for form in forms:
        write(
            project.url,
            form(server, 49, 0.2, {"job": name, status: "200"}),
            form(server, 1, 0.2, {"job": name, status: "500"}),
            form(client, 100, 0.1, {"job": name, address: f"{name}-api"}),
        )
    services = project.measure(f"services: {{{name}: {{}}, {name}-api: {{}}}}", WINDOW)["services"]
    assert {key: value for key, value in services[name].items() if key != "origins"} == {
        "calls": [{"to": f"{name}-api", "per_request": 2}],
        "load": {"peak": "50/s", "mean": "50/s"},
        "capacity": {"service_time": "200ms"},
        "measured": {"availability": "98%"},
    }
    assert project.drift(WINDOW) == []
    return services


def test_a_native_histogram(project):
    services = measured(project, "native", [native], "_", "_seconds")
    assert services["native-api"]["latency"]["p99"] == "88.3883..105.112ms"  # 2 ** -3.5 to 2 ** -3.25
    assert services["native"]["origins"]["load.peak"].startswith("measured 50/s on ")


def test_a_histogram_that_is_kept_in_both_ways_counts_once(project):
    measured(project, "both", [native, classic], "_", "_seconds")


def test_names_without_units(project):
    measured(project, "bare", [classic], "_", "")


@pytest.mark.usefixtures("_version_3")
@pytest.mark.parametrize("seconds", ["", "_seconds"])
@pytest.mark.parametrize("form", [classic, native])
def test_names_with_dots(project, form, seconds):
    measured(project, f"dots-{form.__name__}-{len(seconds)}", [form], ".", seconds)


def test_a_native_histogram_of_your_own_is_named_and_then_read(project):
    write(project.url, native("shop_request_seconds", 5, 0.3, {"job": "own"}))
    project.service("own", WINDOW, code=2)
    line = "metrics.components.own.histogram = 'shop_request_seconds'"
    assert line in project.notes
    assert project.service("own", WINDOW, line)["capacity"] == {"service_time": "300ms"}


@pytest.mark.usefixtures("_version_3")
def test_a_time_without_a_known_unit_is_named(project):
    spans = {"service.name": "traced", "span.kind": "SPAN_KIND_SERVER", "status.code": "STATUS_CODE_UNSET"}
    write(
        project.url,
        counter("traces.span.metrics.calls", 20, spans),
        classic("traces.span.metrics.duration", 20, 30, spans),
    )
    traced = project.service("traced", WINDOW)
    assert (traced["load"]["peak"], "capacity" in traced) == ("20/s", False)
    assert "skipped `traces.span.metrics.duration_count` because its name has no unit" in project.notes
