"""Finds the checks that a change of the configuration or the rules switches off or lowers."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence

from msgspec import Struct
from msgspec.structs import replace

from archlint.engine.configuration.search import Configuration
from archlint.engine.configuration.settings import Settings, SettingsFinder
from archlint.engine.registration import load_registry
from archlint.engine.registry.selection import ALL, best_selector_weight
from archlint.engine.running.deferral import load_check
from archlint.engine.running.profiles import PROFILES
from archlint.files.gitignore import TrackedExclusion
from archlint.plugin import ERROR, INFO, WARNING, Check, Severity
lazy from archlint.files.revision import Revision
lazy from archlint.gate.context import GateContext

_FAILING = {"info": (INFO, WARNING, ERROR), "warning": (WARNING, ERROR), "error": (ERROR,), "never": ()}
"""The severities that fail a run, by its `fail-on`."""
_OTHER_OPTIONS = "modifies the options of {}"


class RelaxedCheck(Struct, frozen=True):
    """One way in which later changes are checked less. `action` continues "This change", with {} for the checks.

    `check` is None if the action says all. `selector` names the check, or one of its rules. Without `is_listed`,
    another relaxation says the same for all checks. `is_adopted` means that a plugin which the change extends
    decides so.
    """

    action: str
    check: Check | None = None
    selector: str = ""
    is_listed: bool = True
    is_adopted: bool = False

    @property
    def text(self) -> str:
        return self.action.replace("{}", self.selector)


def find_relaxations(manifests: Sequence[str], context: GateContext[Revision]) -> Iterator[RelaxedCheck]:
    """Yield each way in which the head's configuration and rules are less strict than the base's."""
    request = context.request
    settings_of = context.settings_of
    assert isinstance(settings_of, SettingsFinder)
    head_files = context.revision.head.with_untracked
    head_configurations = request.configurations.at(head_files) if request.configurations else None
    rules: Sequence[str] = request.rules
    # Rule files that came from the base configuration, not the command line, are replaced by the head's.
    if head_configurations and request.configurations and list(rules) == request.configurations.of_run().paths("rules"):
        rules = head_configurations.of_run().paths("rules")
    registry = load_registry(rules=rules, source=head_files, deferred=True)
    head_settings = SettingsFinder(registry, settings_of.command_line.known_to(registry), head_configurations)
    for name in manifests:
        base = settings_of(name)
        relaxations = list(_relaxations_of_settings(base, head_settings(name)))
        if head_configurations is None or request.configurations is None:
            yield from relaxations
            continue
        base_run = request.configurations.of_run()
        relaxations += _relaxations_of_run(base_run, head_configurations.of_run(), name, base, context)

        # If the change starts to extend a plugin's shared configuration, find what that alone would relax.
        adopted: list[RelaxedCheck] = []
        policy = _adopted_policy(request.configurations.of_manifest(name), head_configurations.of_manifest(name))
        if policy is not None:
            adopted += _relaxations_of_settings(base, head_settings.under(policy, name))
            adopted += _relaxations_of_run(base_run, policy, name, base, context)
        for relaxation in relaxations:
            is_adopted = relaxation in adopted
            if is_adopted and relaxation.action == _OTHER_OPTIONS:
                continue  # a shared configuration's options differ from the defaults, but need not be less strict
            yield replace(relaxation, is_adopted=is_adopted)


def _adopted_policy(base: Configuration, head: Configuration) -> Configuration | None:
    """Return the configuration from a plugin that the change starts to `extend`, unless the base extended one too."""
    shipped = tuple(file for file in head.files if file.plugin)
    return Configuration(shipped) if shipped and not any(file.plugin for file in base.files) else None


def _relaxations_of_settings(base: Settings, head: Settings) -> Iterator[RelaxedCheck]:
    checks = {check.code: check for check in head.checks}
    for check in base.checks:
        if check.code not in checks:
            yield RelaxedCheck("disables {}", check, check.code)
        else:
            yield from _relaxations_of_check(check, checks[check.code], base, head)
    if PROFILES.index(head.profile) < PROFILES.index(base.profile):
        yield RelaxedCheck(f"lowers `profile` from {base.profile} to {head.profile}")


def _relaxations_of_check(
    base_check: Check, head_check: Check, base: Settings, head: Settings
) -> Iterator[RelaxedCheck]:
    """Yield each way in which one check becomes less strict. In a text, `{}` stands for the check's name."""
    code = base_check.code
    lowered_for_check = _lowered_severity(base_check, head_check, rule="", base=base, head=head)
    if lowered_for_check is not None:
        yield RelaxedCheck(f"downgrades {{}} to {lowered_for_check.label}", base_check, code)
    for rule in base_check.rules:
        if not base.selects(code, rule):
            continue
        if not head.selects(code, rule):
            yield RelaxedCheck("disables {}", base_check, f"{code}/{rule}")
            continue
        lowered_for_rule = _lowered_severity(base_check, head_check, rule, base, head)
        if lowered_for_rule is not None and lowered_for_rule != lowered_for_check:
            yield RelaxedCheck(f"downgrades {{}} to {lowered_for_rule.label}", base_check, f"{code}/{rule}")
    # It is unknown whether a different option or condition is less strict, so every change is reported.
    if (code in base.options or code in head.options) and _options(base_check, base) != _options(head_check, head):
        yield RelaxedCheck(_OTHER_OPTIONS, base_check, code)
    elif base_check.definition != head_check.definition:
        yield RelaxedCheck("modifies the rule {}", base_check, code)


def _lowered_severity(
    base_check: Check, head_check: Check, rule: str, base: Settings, head: Settings
) -> Severity | None:
    """Return the new highest severity of a check or one of its rules, if it is lower."""
    severity = head.severities.get((head_check.code, rule), head_check.severity)
    return severity if severity < base.severities.get((base_check.code, rule), base_check.severity) else None


def _options(check: Check, settings: Settings) -> str:
    """Return the check's configured options, or else its defaults, as text to compare."""
    return repr(settings.options.get(check.code) or load_check(check).options())


def _relaxations_of_run(
    base: Configuration, head: Configuration, manifest: str, settings: Settings, context: GateContext[Revision]
) -> Iterator[RelaxedCheck]:
    """Yield the ways in which run-wide keys, such as `fail-on` and `exclude`, become less strict."""
    base_fail_on = base.stated("fail-on")
    head_fail_on = head.stated("fail-on")
    base_level = base_fail_on.value if base_fail_on else context.options.default_fail_on
    head_level = head_fail_on.value if head_fail_on else context.options.default_fail_on
    no_longer_failing = set(_FAILING[base_level]) - set(_FAILING[head_level])
    if no_longer_failing:
        yield RelaxedCheck(f"raises `fail-on` from {base_level} to {head_level}")
    yield from _relaxations_of_block(base.texts("block") or (ALL,), head.texts("block") or (ALL,), settings)
    if _is_switched_on(base, "fail-on-not-judged") and not _is_switched_on(head, "fail-on-not-judged"):
        yield RelaxedCheck("disables `fail-on-not-judged`")
    if _is_switched_on(base, "others") and not _is_switched_on(head, "others"):
        yield RelaxedCheck("no longer reads other teams' systems (`others`)")
    base_patterns = {pattern for exclude in base.lists("exclude") for pattern in exclude.value}
    added_patterns = [
        pattern for exclude in head.lists("exclude") for pattern in exclude.value if pattern not in base_patterns
    ]
    yield from (
        RelaxedCheck(f"excludes `{pattern}` from all checks")
        for pattern in added_patterns
        if not pattern.startswith("!")
    )
    is_manifest_excluded = added_patterns and TrackedExclusion(head.exclusion()).leaves_out_path_or_parent(
        os.path.abspath(manifest)
    )
    # These repeat the above for each check, so they aren't listed. They let a mandatory check get its warning.
    for check in settings.checks:
        if is_manifest_excluded:
            yield RelaxedCheck(f"excludes {manifest} from {{}}", check, check.code, is_listed=False)
        elif settings.severities.get((check.code, ""), check.severity) in no_longer_failing:
            yield RelaxedCheck("stops failing the run on {}", check, check.code, is_listed=False)


def _relaxations_of_block(base: Sequence[str], head: Sequence[str], settings: Settings) -> Iterator[RelaxedCheck]:
    """Yield one sentence, and each check, if the `head` selectors turn findings that used to block into advice."""
    if base == head:
        return

    def stops_blocking(check: Check, rule: str) -> bool:
        return best_selector_weight(check, base, rule) is not None and best_selector_weight(check, head, rule) is None

    checks = [check for check in settings.checks if any(stops_blocking(check, rule) for rule in ("", *check.rules))]
    if checks:
        yield RelaxedCheck(f"narrows `block` from {', '.join(base)} to {', '.join(head)}")
    for check in checks:
        yield RelaxedCheck("stops failing the run on {}", check, check.code, is_listed=False)


def _is_switched_on(configuration: Configuration, key: str) -> bool:
    setting = configuration.stated(key)
    return setting is not None and bool(setting.value)
