"""What the text fallback makes of an edit, in several languages. A `<` at the end of a line marks it as cited."""

import pytest

from archlint.source_code.citations.following import Follower
from archlint.source_code.citations.numbers import declared_numbers, replacement
from archlint.source_code.citations.safeguards import cut_of
from archlint.source_code.citations.source_files import CodeFile, Unreadable
from archlint.source_code.citations.spans import extent_of

KEY = ("idempotency", {"key": "id"})
DEDUPE = ("dedupe", {"by": "id"})
TIMEOUT = ("timeout", "5s")


def result(name, marked, old, new, field, value):
    """Return "same", "changed", "gone", "cut", or the value that a replaced number implies."""
    text = marked.replace(" <\n", "\n")
    assert old in text
    line = marked[: marked.index(" <\n")].count("\n")
    before = CodeFile(name, text.encode())
    after = CodeFile(name, text.replace(old, new, 1).encode())
    span = extent_of(before, range(line, line + 1))
    followed = Follower(lambda path: CodeFile(path, Unreadable.MISSING), lambda _: after, list).follow(span)
    if followed.is_same:
        return "same"
    if cut_of(followed, (field,), value, is_on_call=field != "dedupe"):
        return "cut"
    if followed.new is None:
        return "gone"
    replaced = [replacement(number, span, span, followed.new) for number in declared_numbers((field,), value)]
    return next((number.value for number in replaced if number), "changed")


PYTHON = '''\
def pay(order):
    """Pay the order."""
    body = build(order)
    response = session.post(URL, json=body, headers={"Idempotency-Key": order.id}, timeout=5) <
    save(response)
    return response
'''
PYTHON_CALL = PYTHON.splitlines()[3].removesuffix(" <")
PYTHON_GUARD = """\
def handle(message):
    if already_seen(message.id): <
        audit(message)
        return
    charge(message)
    remember(message.id)
"""
GUARD = "    if already_seen(message.id):\n        audit(message)\n        return\n"
GO = """\
func pay(order Order) error {
\treq := build(order)
\treq.Header.Set("Idempotency-Key", order.ID) <
\tresp, err := client.Do(req)
\tdefer resp.Body.Close()
\treturn err
}
"""
GO_HEADER = '\treq.Header.Set("Idempotency-Key", order.ID)\n'
GO_CLIENT = "var client = &http.Client{\n\tTransport: transport,\n\tTimeout:   5 * time.Second, <\n}\n"
JAVA = """\
class Cards {
    private final OkHttpClient client = new OkHttpClient.Builder()
        .connectTimeout(1, TimeUnit.SECONDS)
        .readTimeout(5, TimeUnit.SECONDS) <
        .build();
}
"""
JAVA_GUARD = """\
class Orders {
    public void on(Message message) {
        if (inbox.contains(message.id())) <
        {
            return;
        }
        ship(message);
    }
}
"""
SCRIPT = """\
export async function pay(order) {
  const charge = await stripe.charges.create(
    { amount: order.total },
    { idempotencyKey: `order-${order.id}` }, <
  );
  return charge;
}
"""
SCRIPT_KEY = "    { idempotencyKey: `order-${order.id}` },\n"
RUBY = """\
class PayJob
  def perform(id)
    return if Payment.exists?(order_id: id) <
    Gateway.charge(id)
  end
end
"""
PHP = "<?php\nfunction pay($order) {\n    return Http::timeout(5)->post($url, $order); <\n}\n"
YAML = """\
cards:
  connectTimeout: 1000ms
  readTimeout: ${CARDS_TIMEOUT:-5000ms} <
mail:
  readTimeout: ${MAIL:-5000ms}
"""
CASES = [
    ("a.py", PYTHON, ', headers={"Idempotency-Key": order.id}', "", KEY, "cut"),
    ("a.py", PYTHON, ', headers={"Idempotency-Key": order.id}', "", TIMEOUT, "changed"),
    ("a.py", PYTHON, " json=body,", "", KEY, "changed"),
    ("a.py", PYTHON, ", timeout=5", "", TIMEOUT, "cut"),
    ("a.py", PYTHON, "timeout=5", "timeout=None", TIMEOUT, "cut"),
    ("a.py", PYTHON, "timeout=5", "timeout=TIMEOUT", TIMEOUT, "changed"),
    ("a.py", PYTHON, "timeout=5", "timeout=2.5", TIMEOUT, "2.5s"),
    ("a.py", PYTHON, "timeout=5", "timeout=50, verify=False", TIMEOUT, "50s"),
    ("a.py", PYTHON, "timeout=5", "timeout=(1, 5)", TIMEOUT, "changed"),
    ("a.py", PYTHON, "order.id}", "str(uuid.uuid4())}", KEY, "changed"),
    ("a.py", PYTHON, "order.id}", 'f"{order.id}-{time.time()}"}', KEY, "changed"),
    ("a.py", PYTHON, "order.id}", "str(order.uuid)}", KEY, "changed"),
    ("a.py", PYTHON, "order.id}", "uuid5(SPACE, order.id)}", KEY, "changed"),
    ("a.py", PYTHON, '{"Idempotency-Key": order.id}', "idempotency_headers(order)", KEY, "changed"),
    ("a.py", PYTHON, PYTHON_CALL, "    response = cards.charge(order)", KEY, "changed"),
    ("a.py", PYTHON, PYTHON_CALL + "\n", "", KEY, "gone"),
    (
        "a.py",
        PYTHON,
        PYTHON_CALL,
        '    extra = {"Idempotency-Key": order.id}\n'
        "    response = session.post(URL, json=body, headers=extra, timeout=5)",
        KEY,
        "changed",
    ),
    (
        "a.py",
        PYTHON,
        PYTHON_CALL,
        "    response = session.post(\n        URL,\n        json=body,\n"
        "        headers={'Idempotency-Key': order.id},\n"
        "        timeout=5,\n    )",
        KEY,
        "same",
    ),
    (
        "a.py",
        PYTHON,
        PYTHON_CALL,
        "    response = session.post(\n        URL,\n        json=body,\n        timeout=5,\n    )",
        KEY,
        "cut",
    ),
    ("a.py", PYTHON, PYTHON_CALL, f"    try:\n    {PYTHON_CALL}\n    except OSError:\n        raise", KEY, "same"),
    ("a.py", PYTHON_GUARD, GUARD, "", DEDUPE, "cut"),
    ("a.py", PYTHON_GUARD, "already_seen(message.id)", "False", DEDUPE, "changed"),
    ("a.py", PYTHON_GUARD, "        return\n", "        pass\n", DEDUPE, "changed"),
    ("a.py", PYTHON_GUARD, "        audit(message)\n", "", DEDUPE, "changed"),
    ("a.py", PYTHON_GUARD, "already_seen(message.id)", "is_known(event.key)", DEDUPE, "changed"),
    ("a.py", PYTHON_GUARD, "        audit(message)\n", "        audit(message)\n" * 20, DEDUPE, "changed"),
    ("a.py", PYTHON_GUARD, GUARD + "    charge(message)\n    remember(message.id)\n", "    skip()\n", DEDUPE, "gone"),
    (
        "a.py",
        PYTHON_GUARD,
        GUARD + "    charge",
        "    if not already_seen(message.id):\n        charge",
        DEDUPE,
        "changed",
    ),
    ("a.py", "TIMEOUT = int(env('T', '5')) <\nx = 1\n", "'5'", "'90'", TIMEOUT, "90s"),
    ("a.py", "TIMEOUT = 5 * 60 <\n", "5 *", "10 *", ("timeout", "5m"), "10m"),
    ("a.py", "TIMEOUT = 5_000 <\n", "5_000", "250", TIMEOUT, "250ms"),
    ("a.py", "e = engine(url, pool_size=20, pool_timeout=20) <\n", "size=20", "size=80", ("size", 20), "changed"),
    ("a.py", "@retry(stop=stop_after_attempt(3)) <\ndef f():\n    pass\n", "(3)", "(9)", ("attempts", 3), 9),
    ("a.py", "@task(max_retries=3, delay=4) <\ndef f():\n    pass\n", "=3", "=30", ("max_deliveries", 4), 31),
    ("a.py", "@task(max_retries=3, delay=4) <\ndef f():\n    pass\n", "=4", "=40", ("max_deliveries", 4), "changed"),
    ("a.go", GO, GO_HEADER, "", KEY, "cut"),
    ("a.go", GO, GO_HEADER, f"\t/*\n{GO_HEADER}\t*/\n", KEY, "cut"),
    ("a.go", GO, "order.ID", "uuid.New().String()", KEY, "changed"),
    ("a.go", GO, "order.ID", "order.Reference", KEY, "changed"),
    (
        "a.go",
        GO,
        GO_HEADER + "\tresp, err := client.Do(req)\n\tdefer resp.Body.Close()\n\treturn err",
        "\tpanic(1)",
        KEY,
        "gone",
    ),
    ("a.go", GO_CLIENT, "\tTimeout:   5 * time.Second,\n", "", TIMEOUT, "cut"),
    ("a.go", GO_CLIENT, "5 * time.Second", "50 * time.Second", TIMEOUT, "50s"),
    ("a.go", GO_CLIENT, "5 * time.Second", "2 * time.Minute", TIMEOUT, "changed"),
    ("A.java", JAVA, "        .readTimeout(5, TimeUnit.SECONDS)\n", "", TIMEOUT, "cut"),
    ("A.java", JAVA, "readTimeout(5", "readTimeout(120", TIMEOUT, "120s"),
    ("A.java", JAVA, "5, TimeUnit.SECONDS", "2, TimeUnit.MINUTES", TIMEOUT, "changed"),
    ("A.java", JAVA, "connectTimeout(1", "connectTimeout(2", TIMEOUT, "same"),
    ("A.java", JAVA_GUARD, "            return;\n", "", DEDUPE, "changed"),
    ("A.java", JAVA_GUARD, "\n        {\n            return;\n        }", " { return; }", DEDUPE, "same"),
    (
        "A.java",
        JAVA_GUARD,
        "            return;",
        '            LOGGER.info(\n"again {}", id);\n            return;',
        DEDUPE,
        "same",
    ),
    ("a.ts", SCRIPT, SCRIPT_KEY, "", KEY, "cut"),
    ("a.ts", SCRIPT, SCRIPT_KEY, f"    // {SCRIPT_KEY}", KEY, "cut"),
    ("a.ts", SCRIPT, "`order-${order.id}`", "crypto.randomUUID()", KEY, "changed"),
    ("a.ts", SCRIPT, "${order.id}", "${order.id}-${Date.now()}", KEY, "changed"),
    ("a.ts", SCRIPT, SCRIPT_KEY, "    {\n      idempotencyKey: `order-${order.id}`,\n    },\n", KEY, "same"),
    ("a.rb", RUBY, "    return if Payment.exists?(order_id: id)\n", "", DEDUPE, "cut"),
    ("a.rb", RUBY, "Payment.exists?(order_id: id)", "Payment.where(order_id: id).any?", DEDUPE, "changed"),
    ("a.php", PHP, "timeout(5)->", "", TIMEOUT, "cut"),
    ("a.php", PHP, "timeout(5)", "timeout(45)", TIMEOUT, "45s"),
    ("a.yml", YAML, "-5000ms", "-90000ms", TIMEOUT, "90s"),
    ("a.yml", YAML, "-5000ms", "-2m", TIMEOUT, "2m"),
    ("a.yml", YAML, "  readTimeout: ${CARDS_TIMEOUT:-5000ms}\n", "", TIMEOUT, "cut"),
    ("a.yml", YAML, "MAIL:-5000ms", "MAIL:-9ms", TIMEOUT, "same"),
    ("a.yml", 'job:\n  schedule: "1 * * * *" <\n', '"1 ', '"30 ', ("every", "1h"), "changed"),
    ("Dockerfile", 'CMD ["gunicorn", "-w", "2", "--timeout", "5"] <\n', '"5"', '"15"', TIMEOUT, "15s"),
]


@pytest.mark.parametrize(("name", "text", "old", "new", "cited", "expected"), CASES, ids=range(len(CASES)))
def test_an_edit(name, text, old, new, cited, expected):
    assert result(name, text, old, new, *cited) == expected


def test_a_key_that_is_set_another_way_further_down_is_not_cut():
    text = GO.replace(" <\n", " <\n\n\tsign(req)\n")
    rewritten = '\n\tsign(req)\n\treq.Header["Idempotency-Key"] = []string{order.ID}\n'
    assert result("a.go", text, f"{GO_HEADER}\n\tsign(req)\n", rewritten, *KEY) == "gone"


@pytest.mark.parametrize(("key", "expected"), [("        idempotency_key=order.id,\n", "changed"), ("", "cut")])
def test_a_call_that_gains_many_lines_is_cut_only_without_its_key(key, expected):
    call = "    response = client.send(URL, body, idempotency_key=order.id)"
    text = PYTHON.replace(PYTHON_CALL, call)
    steps = "".join(f"    step_{number}()\n" for number in range(20))
    options = "".join(f"        option_{number}=True,\n" for number in range(20))
    longer = f"{steps}    response = client.send(\n        URL,\n        body,\n{options}{key}    )"
    assert result("a.py", text, call, longer, *KEY) == expected


def test_code_added_above_an_edited_line_is_not_part_of_it():
    before = CodeFile("a.py", PYTHON.replace(" <\n", "\n").encode())
    after = CodeFile("a.py", before.content.replace(b"response = session.", b"sign(body)\n    response = http."))
    follower = Follower(lambda path: CodeFile(path, Unreadable.MISSING), lambda _: after, list)
    assert follower.follow(extent_of(before, range(3, 4))).new.lines == range(4, 5)


@pytest.mark.parametrize(
    ("name", "text", "reordered"),
    [
        ("a.yml", "cards:\n  timeout: 5 <\nmail:\n  timeout: 5\n", "mail:\n  timeout: 5\ncards:\n  timeout: 90\n"),
        ("a.toml", "[cards]\ntimeout = 5 <\n[mail]\ntimeout = 5\n", "[mail]\ntimeout = 5\n[cards]\ntimeout = 90\n"),
        ("a.properties", "a.timeout=5 <\nx=1\nb.timeout=5\n", "b.timeout=5\nx=1\na.timeout=90\n"),
    ],
)
def test_a_setting_is_followed_by_its_key_path(name, text, reordered):
    old = text.replace(" <\n", "\n")
    assert result(name, text, old, reordered, *TIMEOUT) == "90s"
    assert result(name, text, old, reordered.replace("90", "5"), *TIMEOUT) == "same"
