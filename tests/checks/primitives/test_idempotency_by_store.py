"""The question and the Fix on a repeated write fit the store."""

import pytest

from archlint.testing import lint
from tests.support.checks.linting import HEAD, found


def retried(technology, field=""):
    return (
        f"services: {{web: {{calls: [{{to: db, access: write, retries: {{attempts: 3}}, {field}}}]}}}}\n"
        f"datastores: {{db: {{technology: {technology}}}}}\n"
    )


def consumed(technology, dedupe):
    return (
        f"services: {{work: {{consumes: [{{from: bus/a, dedupe: {dedupe}}}], "
        "calls: [{to: db, access: write, duplicates: harmful}]}}\n"
        f"datastores: {{db: {{technology: {technology}}}}}\n"
        "brokers: {bus: {topics: {a: {delivery: at-least-once}}}}\n"
    )


def test_an_upload_has_a_true_answer_that_adds_no_finding():
    [question] = [asked for asked in lint(HEAD + retried("s3")).questions if asked.path.endswith(".idempotency")]
    assert question.answer_lines[0].value == "natural"
    assert not found("PRM070", retried("s3", "idempotency: natural"))


@pytest.mark.parametrize(("technology", "has_transactions"), [("s3", False), ("clickhouse", False), ("mysql", True)])
def test_only_a_store_with_transactions_is_told_to_save_an_id_with_the_write(technology, has_transactions):
    [retry] = found("PRM070", retried(technology, "idempotency: none"))
    assert ("atomically with the data" in retry.remedy) is has_transactions
    assert not found("PRM070", retried(technology, f"idempotency: {retry.advised[0].value}"))
    [message] = found("PRM072", consumed(technology, "none"))
    assert ("in the same transaction" in message.remedy) is has_transactions
    assert not found("PRM072", consumed(technology, message.advised[0].value))
