"""A change that is far from any payment reads only its neighbours."""

from functools import cache

from archlint.citations.retry_focus import retry_focus
from archlint.citations.source_files import CodeFile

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
