"""`archlint explain`."""

from __future__ import annotations

import click

from archlint.cli.completion import topics
from archlint.cli.output import options_for_terminal, to_stdout
from archlint.cli.parameters import color_option, format_option, output_option, rules_option
from archlint.cli.reports import put
from archlint.files.errors import UsageError
lazy from archlint.cli.checks import known_checks
lazy from archlint.cli.topics import explain_topic
lazy from archlint.report.pages.explanation import Explanation, render_explanation, styled_text


@click.command("explain")
@click.argument("words", metavar="TOPIC", nargs=-1, required=True, shell_complete=topics)
@rules_option()
@format_option("text", "markdown", "json")
@output_option()
@color_option()
def command(
    words: tuple[str, ...], rules: tuple[str, ...], format: str, output: str | None, color: str, **_: object
) -> int:
    """Explain a check, field, term, recipe, technology or problem.

    \b
    TOPIC is one of these:
      LAW020                  a check: why it matters, and how to fix it
      services.calls.retries  a field: its values, and where to find yours
      SPOF, "blast radius"    a standard term, and where archlint covers it
      manifest                the manifest format on one page
      recipes                 how to describe common setups in a manifest
      kafka                   a technology: its limits and defaults
      kafka/message_size      a limit: its value, conditions and source
      saga, P7                a law, capability, primitive or pattern
      "disk full", SEV1       a problem: what to do first
      an error message        matching problems, limits and checks
      ignore, waiver          how to suppress a finding (see also `baseline`)
      codes                   what CORE, LAW and the other selectors mean
      assistant               a guide for coding assistants
    """
    registry, code = known_checks(rules)
    if len(words) > 1 and all(registry.find(word.upper()) for word in words):
        raise UsageError(f"`explain` takes one check at a time, such as `archlint explain {words[0]}`")
    explanation = explain_topic(" ".join(words), registry)
    terminal = options_for_terminal(color)
    if output is not None or format != "text":
        put(render_explanation(explanation, format), output)
    elif terminal.color:
        _print_styled(explanation, terminal.columns)
    else:
        put(render_explanation(explanation, format, terminal.columns), None)
    return code


def _print_styled(explanation: Explanation, width: int) -> None:
    """Print the explanation with rich if it is installed, else with bold headings."""
    # rich is optional: it would be a quarter of the installation, for this alone.
    try:
        from rich.console import Console
        from rich.markdown import Markdown
    except ImportError:
        to_stdout(styled_text(explanation, lambda heading: click.style(heading, bold=True), width))
    else:
        Console(force_terminal=True).print(Markdown(render_explanation(explanation, "markdown")))
