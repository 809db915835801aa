"""The gate follows a wrapper under any imported name, and reads on after code that the grammar rejects."""

import pytest

from tests.support.gate.cited_code import BLOCKED, outcome
from tests.support.gate.one_call import manifest_citing
from tests.support.gate.repository import commit, edit, write

pytestmark = [pytest.mark.usefixtures("repository"), pytest.mark.tier("ci")]

BODY = "(url, init) {\n  return http.get(url, { timeout: init.timeout });\n}\n"
NAMED = f"function limited{BODY}"
CALLER = "\nexport function quote(url) {\n  return %s(url, { timeout: 3000 });\n}\n"
PYTHON = "def limited(url, timeout):\n    return requests.get(url, timeout=timeout)\n"


def result(archlint):
    kinds = outcome(archlint)
    if BLOCKED in kinds:
        return "blocks"
    return "review" if kinds else "passes"


def start(files, place, field="timeout: 3s"):
    commit(files | {"archlint.yaml": manifest_citing(field, place)})


@pytest.mark.parametrize(
    ("statement", "callee", "wrapper", "index"),
    [
        ("import go from './net/wrap'", "go", f"export default {NAMED}", ""),
        ("import go from './net/wrap'", "go", f"export default function {BODY}", ""),
        ("import go from './net/wrap'", "go", f"export default async {BODY.replace(') {', ') => {', 1)}", ""),
        ("import go from './net/wrap'", "go", f"{NAMED}export default limited;", ""),
        ("import go from './net/wrap'", "go", f"function go() {{}}\n{NAMED}export {{ limited as default }};", ""),
        ("import { default as go } from './net/wrap'", "go", f"export default {NAMED}", ""),
        ("import { other as go } from './net/wrap'", "go", f"{NAMED}export {{ limited as other }};", ""),
        ("import { go } from './net/wrap'", "go", f"{NAMED}export const go = limited;", ""),
        ("import * as net from './net/wrap'", "net.go", f"{NAMED}export {{ limited as go }};", ""),
        ("const go = require('./net/wrap')", "go", f"{NAMED}module.exports = limited;", ""),
        ("const go = require('./net/wrap')", "go", f"module.exports = function {BODY}", ""),
        ("const go = require('./net/wrap').limited", "go", f"{NAMED}exports.limited = limited;", ""),
        ("const { go } = require('./net/wrap')", "go", f"{NAMED}module.exports = {{ go: limited }};", ""),
        ("import { go } from './net'", "go", f"export default {NAMED}", "export { default as go } from './wrap';"),
        ("import { limited as go } from './net'", "go", f"export {NAMED}", "export * from './wrap';"),
        ("import go from './net'", "go", f"export default {NAMED}", "import a from './wrap';\nexport default a;"),
        ("const go = require('./net')", "go", f"module.exports = {NAMED}", "module.exports = require('./wrap');"),
    ],
)
def test_a_wrapper_is_followed_under_any_name(archlint, statement, callee, wrapper, index):
    start({"quote.ts": statement + CALLER % callee, "net/wrap.ts": wrapper, "net/index.ts": index}, "quote.ts:3")
    edit("net/wrap.ts", "  return http", "  console.log(url);\n  return http")
    assert result(archlint) == "passes"
    edit("net/wrap.ts", ", { timeout: init.timeout }", "")
    assert result(archlint) != "passes"


@pytest.mark.parametrize(
    ("statement", "index"),
    [
        ("from net import go", "from .wrap import limited as go"),
        ("from net import limited as go", "from .wrap import *"),
        ("from net import go", "from net.wrap import limited\ngo = limited"),
    ],
)
def test_a_package_passes_on_a_wrapper(archlint, statement, index):
    caller = f"{statement}\ndef quote(url):\n    return go(url, timeout=3)\n"
    start({"quote.py": caller, "net/wrap.py": PYTHON, "net/__init__.py": index}, "quote.py:3")
    edit("net/wrap.py", "    return", "    print(url)\n    return")
    assert result(archlint) == "passes"
    edit("net/wrap.py", ", timeout=timeout", "")
    assert result(archlint) != "passes"


def test_an_export_that_now_names_another_function_is_noticed(archlint):
    wrapper = f"{NAMED}function plain(url) {{\n  return http.get(url);\n}}\nexport default limited;\n"
    start({"quote.ts": "import go from './wrap'" + CALLER % "go", "wrap.ts": wrapper}, "quote.ts:3")
    edit("wrap.ts", "default limited", "default plain")
    assert result(archlint) != "passes"


@pytest.mark.parametrize(("exported", "number"), [("limited", "settings.wait"), ("traced(limited)", "3000")])
def test_a_wrapper_that_no_trace_follows_is_still_watched(archlint, exported, number):
    wrapper = (
        f"function limited(url, init) {{\n  return run(url, wait(init.timeout));\n}}\nexport default {exported};\n"
    )
    caller = "import go from './wrap'" + CALLER.replace("3000", number) % "go"
    start({"quote.ts": caller, "wrap.ts": wrapper}, "quote.ts:3")
    edit("wrap.ts", ", wait(init.timeout)", "")
    assert result(archlint) != "passes"


@pytest.mark.parametrize(
    ("statement", "tuned", "expected"),
    [
        ("from tuned import *", "TIMEOUT = 60", "blocks"),
        ("from tuned import *", "OTHER = 60", "passes"),
        ("from vendor import *", "", "review"),
        ("try:\n    from local import *\nexcept ImportError:\n    pass", "", "review"),
    ],
)
def test_an_import_of_all_names_after_a_cited_constant(archlint, statement, tuned, expected):
    start({"settings.py": "TIMEOUT = 3\n", "tuned.py": tuned}, "settings.py:1")
    write({"settings.py": f"TIMEOUT = 3\n{statement}\n"})
    assert result(archlint) == expected


PAY = """
export async function pay(order) {
  await cards.post(url, order, { idempotencyKey: order.id });
  return %s;
}
"""


@pytest.mark.parametrize(
    ("path", "above", "returned"),
    [
        ("pay.tsx", "function Help() { return <p>Terms & more, don't miss</p>; }", "1"),
        ("pay.jsx", "function Help() { return <a href='/?a=1&b=2'>Q&A isn't here</a>; }", "1"),
        ("pay.tsx", "", "order.a && order.b & 1 ? <p>Terms & more, don't miss</p> : null"),
        ("pay.ts", "function help() { return [§ `; }\n", "1"),
        ("pay.js", "function help() { if (a §§ { return 'b; }\n", "1"),
    ],
)
def test_rejected_code_elsewhere_hides_no_verdict(archlint, path, above, returned):
    code = above + PAY % returned
    start({path: code}, f"{path}:{above.count('\n') + 3}", "idempotency: {key: id}")
    edit(path, "  await", "  console.log(order);\n  await")
    assert result(archlint) == "passes"
    edit(path, "order.id", "crypto.randomUUID()")
    assert result(archlint) == "blocks"
