"""Queues and topics that a change renames at one end only, or leaves with one end."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec import Struct

from archlint.checks.changes.lost_links import paired
from archlint.production.changes import Revisions
from archlint.production.identity import Address
from archlint.production.links import Links, QueueNames

_FLAGS_OF_WORKERS = ("-Q", "-q", "--queue", "--queues")


class HalfRename(Struct, frozen=True):
    """A queue that is renamed at one end only.

    `setting` has the `new` name, while the components `behind` still have only the `old` name.
    """

    setting: QueueNames
    old: str
    new: str
    behind: tuple[str, ...]


def half_renames(revisions: Revisions) -> Iterator[HalfRename]:
    """Yield each queue that one component renames, while other components still use only its old name."""
    before = revisions.before.links
    after = revisions.after.links
    if before is None or after is None:
        return
    queues_by_user: dict[Address, set[str]] = {}
    for setting in after.queue_names:
        queues_by_user.setdefault(setting.user, set()).update(setting.queues)
    components = {setting.user: setting.component for setting in after.queue_names}
    for old, new in paired(before.queue_names, after.queue_names, revisions):
        added = new.queues - old.queues
        dropped = old.queues - queues_by_user[new.user]
        if not added:
            continue
        for name in sorted(dropped):
            users_of_old_name = [
                user for user, queues in queues_by_user.items() if name in queues and queues.isdisjoint(added)
            ]
            if users_of_old_name:
                yield HalfRename(new, name, min(added), tuple(components[user] for user in users_of_old_name))


class AbandonedQueue(Struct, frozen=True):
    """A queue that `former` used to name, and that at most one component, `remaining`, still names."""

    name: str
    former: QueueNames
    remaining: QueueNames | None


def abandoned_queues(revisions: Revisions) -> Iterator[AbandonedQueue]:
    """Yield the queues that lose a user and are left with one or none.

    This covers queues that only settings name, which do not say who writes and who consumes. CHG009 checks the others.
    """
    before = revisions.before.links
    after = revisions.after.links
    if before is None or after is None or revisions.reads_less:
        return
    renamed = _renamed_queues(before, after, revisions)
    checked_elsewhere = {name for setting in before.queue_names if setting.is_drafted for name in setting.queues}
    new_users = _running_users(after)
    for name, old_users in _running_users(before).items():
        remaining = new_users.get(name, {})
        is_still_connected = len(remaining) >= 2 or len(remaining) >= len(old_users)
        if is_still_connected or name in renamed or name in checked_elsewhere:
            continue
        lost_setting = next(
            setting for user, setting in old_users.items() if revisions.new_address(user) not in remaining
        )
        # The code of an application may still enqueue jobs that no worker's command names now.
        if remaining or (lost_setting.name in _FLAGS_OF_WORKERS and after.has_consumers):
            yield AbandonedQueue(name, lost_setting, next(iter(remaining.values()), None))


def _renamed_queues(before: Links, after: Links, revisions: Revisions) -> set[str]:
    """Return the queue names that a setting drops while it gains another name."""
    renamed: set[str] = set()
    for old, new in paired(before.queue_names, after.queue_names, revisions):
        if new.queues - old.queues:
            renamed.update(old.queues - new.queues)
    return renamed


def _running_users(links: Links) -> dict[str, dict[Address, QueueNames]]:
    """Return the settings of running workloads, by the queue that they name and then by workload."""
    users: dict[str, dict[Address, QueueNames]] = {}
    for setting in links.queue_names:
        if not links.is_running(setting.user):
            continue
        for name in sorted(setting.queues):
            users.setdefault(name, {}).setdefault(setting.user, setting)
    return users
