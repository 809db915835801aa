"""A change that is far from any payment reads only its neighbours."""

from functools import cache

from archlint.source_code.citations.retry_focus import retry_focus
from archlint.source_code.citations.source_files import CodeFile
from tests.support.counting import counted_calls

FILES = {
    "billing/service.py": "import stripe\n\ndef collect(fee):\n    stripe.Charge.create(amount=fee)\n",
    "mail/service.py": "def send(text):\n    pass\n",
    "views.py": "from mail import service\n\ndef show():\n    return 1\n",
    "checkout.py": "from billing import service\n\ndef buy():\n    service.collect(1)\n\ndef help():\n    return 7\n",
}


def focus_after(path: str, old: str, new: str) -> tuple[set[str] | None, set[str]]:
    """Return the focus of an edit, and the files that were read for it."""
    files = FILES | {path: FILES[path].replace(old, new)}
    read = set()

    @cache
    def after(name: str) -> CodeFile:
        read.add(name)
        return CodeFile(name, files[name].encode())

    return retry_focus([(CodeFile(path, FILES[path].encode()), after(path))], list(files), after), read


def test_a_distant_edit_reads_only_the_files_that_it_uses():
    assert focus_after("views.py", "1", "2") == (set(), {"views.py", "mail/service.py"})


def test_a_user_of_a_payment_is_in_focus_unless_only_a_comment_changes():
    assert focus_after("checkout.py", "1", "2")[0] == {"checkout.py"}
    assert focus_after("checkout.py", "(1)", "(1)  # no retries")[0] == set()


def test_a_function_that_reaches_no_payment_is_not_in_focus():
    assert focus_after("checkout.py", "7", "8")[0] == set()


def test_a_comment_that_names_a_provider_reads_no_more_files():
    assert focus_after("views.py", "1", "2  # not for stripe") == (set(), {"views.py", "mail/service.py"})


def test_a_retry_setting_may_act_anywhere():
    assert focus_after("views.py", "return 1", "Task.max_retries = 3")[0] is None


def calls_for_edits(count: int, package: str) -> int:
    """Return the work for edits that reach no payment, in a large Go package that has one."""
    helpers = "".join(f"func {package}@x{line}() {{\n\tuse({line})\n}}\n" for line in range(10))
    loop = "func poll@() {\n\tfor {\n\t\tif err != nil {\n\t\t\twait(1)\n\t\t}\n\t}\n}\n"
    texts = {f"{package}/f{index}.go": (helpers + loop).replace("@", str(index)) for index in range(300)}
    texts[f"{package}/pay.go"] = "func pay() {\n\tparams.SetIdempotencyKey(key)\n}\n"
    files = {path: CodeFile(path, text.encode()) for path, text in texts.items()}
    edits = [(CodeFile(path, texts[path].replace("wait(1)", "wait(2)").encode()), files[path]) for path in list(files)]
    with counted_calls() as work:
        assert retry_focus(edits[:count], list(files), files.__getitem__) == set()
    return work.calls


def test_edits_in_one_package_share_the_reading_of_its_files():
    assert calls_for_edits(5, "billing") < 2 * calls_for_edits(1, "orders")
