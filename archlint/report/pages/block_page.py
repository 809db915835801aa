"""The page of a building block: a capability, a primitive, a micro-pattern or a pattern of whole systems."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence

from archlint.engine.registry.documentation import page_of
from archlint.report.pages.explanation import Explanation
from archlint.report.pages.listing import block_item
from archlint.report.pages.prose import bullets, citation, paragraph
lazy from archlint.knowledge.blocks.block import Block, Partner
lazy from archlint.plugin import Check

_DISAGREEING = 'This catalogue began as a set of rules of thumb ("the framework"). The sources correct these:'
_NOT_CHECKED = "No check covers this directly."


def explanation_of_block(block: Block, checks: Iterable[Check], names: Callable[[str], str]) -> Explanation:
    """Return the page of a building block. `checks` are all known checks; `names` returns a block's name by id."""
    block_checks = [check for check in checks if check.code in block.checks]
    return Explanation(
        kind=block.layer,
        title=f"{block.name[:1].upper()}{block.name[1:]} ({block.id})",
        summary=paragraph(block.definition),
        properties={
            "kind": f"{block.layer.replace('-', ' ')}, {block.group}",
            "also called": list(block.aliases),
            "provides": [names(provided) for provided in block.provides],
            "fields": list(block.fields),
        },
        sections={heading: text for heading, text in _sections(block, block_checks, names).items() if text},
        examples={},
        item=block_item(block, checks),
    )


def _sections(block: Block, checks: Sequence[Check], names: Callable[[str], str]) -> dict[str, str]:
    """Return the text of each section of a block's page, by heading. Some may be empty."""

    def partner_list(partners: Iterable[Partner]) -> str:
        """Return bullets for the blocks that this block needs or excludes, each with its effect."""
        return bullets(f"{names(other.block)}{other.when and f', {other.when}'}: {other.effect}" for other in partners)

    corrections = f"{paragraph(_DISAGREEING)}\n\n{bullets(block.corrections)}" if block.corrections else ""
    check_list = bullets(
        f"{check.code} {check.name} ({check.severity.label}): {page_of(check).summary}" for check in checks
    )
    coverage_note = block.unseen or ("" if check_list else _NOT_CHECKED)
    return {
        "When to use it": paragraph(block.trigger),
        "Provided by" if block.layer == "capability" else "Built from": bullets(map(names, block.provided_by)),
        "Prerequisites": bullets(block.conditions),
        "Requires": partner_list(block.requires),
        "Conflicts with": partner_list(block.incompatible),
        "Capacity": paragraph(block.capacity),
        "Scaling": bullets(block.scale),
        "Latency": paragraph(block.latency),
        "Cost": paragraph(block.cost),
        "Avoid": bullets(block.avoid),
        "How to test it": bullets(block.proof),
        "Migration steps": "\n".join(f"{number}. {step}" for number, step in enumerate(block.migration, 1)),
        "Corrections": corrections,
        "Sources": bullets(map(citation, block.sources)),
        "Checks": "\n\n".join(filter(None, (check_list, paragraph(coverage_note)))),
    }
