"""Tells a job from its helpers, where only a file's name or folder says that it is one."""

from __future__ import annotations

import re
from collections.abc import Iterable

from archlint.common.name_words import words_of_name
from archlint.knowledge.words import word_set
from archlint.source_code.citations.source_files import CodeFile

_FUNCTION = re.compile(
    r"\b(?:def[np]?|fu?n|func|function|sub) (?:\([^()]*+\) |self\.)?(\w++)"
    r"|^(?:(?:export )?(?:const|let|var) |(?:module\.)?exports\.)(\w++)[^=]*+=.*(?:=>|\bfunction\b|\basync\b|\($)"
    r"|\b(\w++): (?:async|function)\b"
    r"|^[ \t]++(?:public|private|protected|internal|static|async|void) (?>(?:[\w<>\[\],?]++ )*)(\w++)\("
    r"|^[ \t]++(?!(?:if|for|while|switch|catch)\b)(?>(?:[\w<>\[\]]++ )*)(\w++)\([^()]*+\)[^;={]*+\{"
)
"""A function's name: after a keyword, as a JavaScript constant or property, or as a method with modifiers or a body."""
_STATEMENT_OF_SCRIPT = re.compile(
    r"(?:await|if|for|while|with|try)\b|;?\((?:async|function|\()"
    r"|(?!require|import|include|define)[\w$]++(?:[.:>-]++\w|\()(?<!module\.e)(?!\w*+ = )"
    r"|(?:const|let|var) [^=]*+= await\b|(?:export default|module\.exports =) (?:async )?(?:function ?|[\w.]++)?\("
)
"""A top-level line that does work when the file is run, or an anonymous handler."""
_CALL_FOR_RESULT = re.compile(r"(?:[=(,:{+]|\b(?:of|in|if|return)) *+(?:await |new |!)?(?:\w++\.)?(\w++)\(")
_CALL_WITH_ARGUMENTS = re.compile(r"\b(\w++)\((?!\))")


def is_job_by_name(file: CodeFile, others: Iterable[CodeFile]) -> bool:
    """Return whether a source file's name or own folder marks it as a job. The `others` may use it as a helper."""
    *folders, name = file.path.lower().split("/")
    words = words_of_name(_module_name(file), digits="drop")
    if not file.language.is_source or not words or name.startswith("__") or not any(file.signatures):
        return False
    if words[-1] in word_set("file of a job"):
        # `with-cron.ts` and `enqueue_jobs.py` may only be about jobs.
        return words[0] not in word_set("verb of a helper") or not _is_helper(file, words, others)
    is_in_job_folder = bool(folders) and folders[-1] in word_set("folder of jobs")
    return is_in_job_folder and not _is_helper(file, words, others)


def _is_helper(file: CodeFile, words: list[str], others: Iterable[CodeFile]) -> bool:
    """Return whether a file among jobs, with these `words` in its name, only serves other code."""
    if word_set("file of helpers").issuperset(words):
        return True
    functions = [match[match.lastindex or 0] for match in map(_FUNCTION.search, file.lines) if match]
    has_entry_point = any(name.lower() in word_set("entry point of a job") for name in functions)
    if has_entry_point or any(map(_STATEMENT_OF_SCRIPT.match, file.lines)):
        return False
    if words[-1] in word_set("file of helpers"):
        return True
    # A file of types and constants has no function at all.
    if all(map(_is_named_as_helper, functions)) and not any("await " in line for line in file.lines):
        return True
    return any(_uses_as_helper(other, file, functions) for other in others if other is not file)


def _is_named_as_helper(function: str) -> bool:
    return not word_set("verb of a helper").isdisjoint(words_of_name(function)[:1])


def _uses_as_helper(caller: CodeFile, file: CodeFile, functions: list[str]) -> bool:
    """Return whether `caller` imports the file, and uses a function's result or is a job that passes it arguments."""
    if _module_name(file) not in caller.text:
        return False
    code = "\n".join(caller.lines)
    called = _CALL_FOR_RESULT.findall(code)
    is_among_jobs = not word_set("folder of jobs").isdisjoint(caller.path.lower().split("/"))
    # A dispatcher calls real jobs in the same way.
    if is_among_jobs and word_set("file of a dispatcher").isdisjoint(words_of_name(_module_name(caller))):
        called += _CALL_WITH_ARGUMENTS.findall(code)
    return not set(called).isdisjoint(functions)


def _module_name(file: CodeFile) -> str:
    return file.path.rpartition("/")[2].rpartition(".")[0]
