"""A link between two things that held before a change, and does not hold after it."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from archlint.analysis.load.topics.senders import OUTSIDE_PRODUCERS
from archlint.common.phrases import abridged
from archlint.plugin import WARNING, Trait, Unknown, check, either
from archlint.production.changes import Revisions
from archlint.production.edited_fields import STOPPED, UNCONSUMED, UNPUBLISHED, EditedField
from archlint.production.findings import FileFinding, key_in_file
from archlint.production.identity import KUBERNETES, Address
from archlint.production.links import AddressLink, Consumer, Link, Links, MountLink, QueueLink
from archlint.production.naming import name_address, name_list, short_list
lazy from archlint.production.references import broken_references

_PRIVATE_DOMAINS = (".svc", ".cluster.local", ".internal", ".flycast")


@check(
    "CHG009",
    "link-lost",
    severity=WARNING,
    core=("consumer", "service", "address", "mount"),
    harm=4,
    when=4,
    rules={
        "consumer": "a queue that loses its last consumer but still receives messages",
        "publisher": "a topic that loses its last publisher while another system consumes it",
        "service": "a service that is scaled to 0 while a flow needs it",
        "address": "an address whose host or port no longer matches its target",
        "mount": "a datastore that loses its data volume mount",
    },
)
def link_lost(revisions: Revisions | EditedField) -> Iterator[FileFinding]:
    """A change breaks a working link to a service, queue, host, port or volume.

    What it finds: with `--new-since`, these changes in any file format:

    - A service that a flow needs is fixed at 0 replicas, or its traffic moves to one that is. This doesn't apply if
      another workload takes over the traffic, the call is optional or has a working fallback, or an autoscaler can
      start the service again.
    - The last consumer of a queue or topic is deleted, disabled or scaled to 0, but messages are still published to it.
      This includes an application's last background job worker.
    - In a manifest, a publisher moves to a topic with no consumers, or a topic that another team's system consumes
      loses its last publisher.
    - An address in a variable, flag or mounted file used to match a port on its target. It now points to a different
      port, or to a local host that no file defines. If it now points to `localhost`, where no sidecar runs, the change
      isn't checked.
    - A database, cache or broker no longer mounts any volume.

    A link is reported only if the files showed it working before the change.

    Why it matters: each file is valid on its own, so the deploy succeeds. Then messages pile up until they expire,
    connections are refused, or the datastore starts empty.

    At 3 AM: after a deploy, a backlog grows, a caller logs "connection refused", or data is missing. Revert the change.

    How to fix: change both ends in the same commit. Or keep the old end in place until the other has migrated.

    When it is wrong: something outside these files now scales the service, consumes the queue or provides the host, the
    code no longer enqueues jobs, or the target listens on a port that its files don't mention.

    Sources: archlint's own

    Risky:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # compose.yaml, before
        services:
          web: {image: "shop/web:1", environment: {DATABASE_URL: "postgres://db:5432/shop"}}
          db: {image: "postgres:17", volumes: ["data:/var/lib/postgresql/data"]}
        --- # compose.yaml
        services:
          web: {image: "shop/web:1", environment: {DATABASE_URL: "postgres://db:5433/shop"}}
          db: {image: "postgres:17", volumes: ["data:/var/lib/postgresql/data"]}

    Safe:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # compose.yaml, before
        services:
          web: {image: "shop/web:1", environment: {DATABASE_URL: "postgres://db:5432/shop"}}
          db: {image: "postgres:17", volumes: ["data:/var/lib/postgresql/data"]}
        --- # compose.yaml
        services:
          web: {image: "shop/web:1", environment: {DATABASE_URL: "postgres://db:5433/shop"}}
          db: {image: "postgres:17", volumes: ["data:/var/lib/postgresql/data"], environment: {PGPORT: 5433}}
    """
    if isinstance(revisions, EditedField):
        if revisions.effect == UNPUBLISHED:
            yield _lost_publisher_finding(revisions)
        elif revisions.effect == UNCONSUMED:
            yield _lost_consumer_finding(revisions)
        elif revisions.effect == STOPPED:
            yield _stopped_service_finding(revisions)
        return
    before = revisions.before.links
    after = revisions.after.links
    if before is None or after is None:
        return
    yield from _lost_consumer_findings(before, after, revisions)
    for old_mount, mount in paired(before.mounts, after.mounts, revisions):
        if old_mount.folders and not mount.folders:
            yield _lost_mount_finding(old_mount, mount)
    yield from _lost_address_findings(before, after, revisions)


def paired[AnyLink: Link](
    before: Sequence[AnyLink], after: Sequence[AnyLink], revisions: Revisions
) -> Iterator[tuple[AnyLink, AnyLink]]:
    """Yield the old and new form of each link that both revisions have.

    Several links of one name are paired in order, if their number has not changed.
    """
    base_links: dict[tuple[Address, str], list[AnyLink]] = {}
    head_links: dict[tuple[Address, str], list[AnyLink]] = {}
    for link in before:
        base_links.setdefault((revisions.new_address(link.user), link.name), []).append(link)
    for link in after:
        head_links.setdefault((link.user, link.name), []).append(link)
    for key, links in head_links.items():
        if len(base_links.get(key, ())) == len(links):
            yield from zip(base_links[key], links, strict=True)


def _lost_consumer_findings(before: Links, after: Links, revisions: Revisions) -> Iterator[FileFinding]:
    """Yield a finding for each queue that is still written, but has lost its last consumer or worker."""
    if revisions.reads_less or not before.has_consumers:
        return
    job_queues_by_workers: dict[tuple[Consumer, ...], list[QueueLink]] = {}
    for old, new in paired(before.queues, after.queues, revisions):
        # A former consumer may keep the address of its queue.
        former_consumers = {consumer.name for consumer in old.consumers}
        writers = [writer for writer in new.writers if writer not in former_consumers]
        if new.consumers or not old.consumers or not (writers or new.has_outside_load):
            continue
        if any(_is_out_of_sight(consumer, revisions) for consumer in old.consumers):
            continue
        if not new.is_of_jobs:
            yield _unread_queue_finding(new, writers, old.consumers)
        # A worker that still runs may only have a command that the draft does not know.
        elif not any(after.is_running(revisions.new_address(worker.address)) for worker in old.consumers):
            job_queues_by_workers.setdefault(old.consumers, []).append(new)
    for workers, links in job_queues_by_workers.items():
        yield _no_worker_finding(links, workers)


def _is_out_of_sight(consumer: Consumer, revisions: Revisions) -> bool:
    """Return whether the consumer only seems deleted, and may still be deployed from files that aren't read."""
    return any(thing.address == consumer.address and revisions.is_out_of_sight(thing) for thing in revisions.deleted)


def _unread_queue_finding(queue: QueueLink, writers: Sequence[str], consumers: Sequence[Consumer]) -> FileFinding:
    names = name_list(consumer.name for consumer in consumers)
    return FileFinding(
        at=queue.origin,
        about=queue.user,
        key=queue.name,
        rule="consumer",
        traits=(Trait.NO_CONSUMER,),
        summary=f"'{queue.name}' loses its last consumer",
        message=_unconsumed_message(queue.name, name_list(writers) if writers else OUTSIDE_PRODUCERS, names),
        quoted=(queue.name,),
        remedy=either(f"Keep {names} consuming from '{queue.name}'", "Stop the producers first"),
    )


def _unconsumed_message(queue: str, producers: str, consumers: str) -> str:
    return (
        f"'{queue}' is no longer consumed by {consumers} and has no other consumer. "
        f"Messages from {producers} keep arriving and will never be processed"
    )


def _lost_consumer_finding(field: EditedField) -> FileFinding:
    if field.field == "consumes":
        message = _unconsumed_message(field.name, field.shown, f"'{field.owner}'")
        remedy = either(f"Keep '{field.owner}' consuming from '{field.name}'", "Stop the producers first")
    else:
        message = (
            f"'{field.owner}' now publishes to '{field.name}', which has no consumer, "
            "so those messages will never be processed"
        )
        remedy = either(
            f"Subscribe the consumers to '{field.name}' too",
            "Keep publishing to the old topic until its consumers have moved",
        )
    return FileFinding(
        at=field.at,
        rule="consumer",
        traits=(Trait.NO_CONSUMER,),
        summary=f"'{field.name}' is left without a consumer",
        message=message,
        remedy=remedy,
    )


def _lost_publisher_finding(field: EditedField) -> FileFinding:
    topic = field.name
    consumers = field.shown
    return FileFinding(
        at=field.at,
        rule="publisher",
        summary=f"'{topic}' loses its last publisher",
        message=f"'{field.owner}' was the last publisher to '{topic}', so {consumers} will stop receiving its messages",
        remedy=either(f"Keep publishing to '{topic}' until its consumers have moved", "Deploy the new publisher first"),
    )


def _stopped_service_finding(field: EditedField) -> FileFinding:
    return FileFinding(
        at=field.at,
        rule="service",
        summary=f"'{field.owner}' gets traffic but has 0 replicas",
        message=f"'{field.owner}' is scaled to 0 but gets traffic, so this change takes down {field.shown}",
        remedy=either(f"Scale '{field.owner}' up", "Route its traffic to a running service first"),
    )


def _no_worker_finding(links: Sequence[QueueLink], workers: Sequence[Consumer]) -> FileFinding:
    names = [worker.name for worker in workers]
    writers = name_list(writer for link in links for writer in link.writers)
    return FileFinding(
        at=links[0].origin,
        about=workers[0].address,
        key="jobs",
        rule="consumer",
        traits=(Trait.NO_CONSUMER,),
        summary="background jobs lose their last worker",
        message=f"Without {name_list(names)}, no worker is left to run background jobs from {writers}, "
        "so the jobs will pile up in the queue",
        quoted=(abridged(names, 3),),
        remedy=either(f"Keep {name_list(names)} running", "Stop enqueuing jobs first"),
    )


def _lost_mount_finding(old: MountLink, new: MountLink) -> FileFinding:
    return FileFinding(
        at=new.origin,
        about=new.user,
        rule="mount",
        traits=(Trait.LOST_VOLUME,),
        summary=f"'{new.user.name}' no longer mounts its data volume",
        message=f"After this change, {name_address(new.user)} no longer mounts a volume at `{old.folders[0]}`, "
        "so it will start empty and lose its data on every restart",
        quoted=(old.folders[0],),
        remedy=f"Mount the volume at `{old.folders[0]}` again.",
    )


def _lost_address_findings(before: Links, after: Links, revisions: Revisions) -> Iterator[FileFinding]:
    """Yield a finding for each host and port that can no longer be reached.

    Raise `Unknown` if a new host may be defined elsewhere.
    """
    lost: dict[tuple[str, frozenset[int]], list[AddressLink]] = {}
    undecided = set()
    for old, new in _paired_addresses(before, after, revisions):
        if old.target is None:
            continue
        if new.target is not None:
            is_lost = _has_lost_port(old, new)
        elif new.is_served_elsewhere or _is_reported_as_missing(new, revisions):
            continue
        elif _was_undefined(new, old.user, before):
            continue  # the setting's addresses only changed their order
        elif new.is_loopback:
            # The container itself may start a second process, which its files don't show.
            if old.target != old.user:
                undecided.add(key_in_file(f"the server at localhost for {new.name}", new.origin))
            continue
        else:
            is_lost = _has_lost_host(old, new, after, revisions)
            if not is_lost and _is_private(new.host):
                undecided.add(key_in_file(f"the host {new.host}", new.origin))
        if is_lost:
            lost.setdefault((new.host, new.ports), []).append(new)
    yield from map(_lost_address_finding, lost.values())
    if undecided:
        raise Unknown(*sorted(undecided))


def _paired_addresses(before: Links, after: Links, revisions: Revisions) -> Iterator[tuple[AddressLink, AddressLink]]:
    # Helper containers often repeat the settings of the main one, and come and go on their own.
    for is_of_helper in (False, True):
        old = [link for link in before.addresses if link.is_of_helper == is_of_helper]
        new = [link for link in after.addresses if link.is_of_helper == is_of_helper]
        yield from paired(old, new, revisions)


def _was_undefined(new: AddressLink, old_user: Address, before: Links) -> bool:
    """Return whether the same setting already named this undefined host in the base."""
    setting = (old_user, new.name, new.host)
    return any(link.target is None and (link.user, link.name, link.host) == setting for link in before.addresses)


def _has_lost_port(old: AddressLink, new: AddressLink) -> bool:
    """Return whether the address matched one of its target's ports before the change, and no longer does."""
    matched_before = not old.ports.isdisjoint(old.offered.numbers)
    is_known = bool(new.ports and new.offered.numbers)
    if not matched_before or not is_known:
        return False
    may_still_match = not new.ports.isdisjoint(new.offered.numbers | new.offered.possible)
    if may_still_match:
        return False
    if new.offered.is_complete:  # the target listens on no other ports
        return True
    # Unpublishing a port doesn't stop a container from listening on it, so one end must have moved to another port.
    target_has_new_port = not new.offered.numbers <= old.offered.numbers
    return target_has_new_port or new.ports != old.ports


def _is_reported_as_missing(link: AddressLink, revisions: Revisions) -> bool:
    """Return whether the change removes the link's host, which CHG003 reports."""
    return any((use.kind, use.name) == ("host", link.host) for use in broken_references(revisions))


def _has_lost_host(old: AddressLink, new: AddressLink, after: Links, revisions: Revisions) -> bool:
    """Return whether an address that no longer matches any known target is certainly broken."""
    assert old.target is not None
    if revisions.reads_less:  # the host may be in a file that is no longer read
        return False
    if new.host == old.host:
        # CHG003 reports removed Kubernetes and Compose hosts. That leaves platforms, which have no format.
        return not new.user.format
    # If the old target is removed too, its replacement may be defined outside these files.
    if not after.is_running(revisions.new_address(old.target)):
        return False
    # The host is only certainly missing if these files should define it: it's a bare name, or in the caller's
    # namespace.
    _, _, domain = new.host.partition(".")
    if new.user.format == KUBERNETES and domain:
        namespace, _, _ = domain.partition(".")
        return namespace == new.user.scope and not revisions.after.unread
    return not domain and not revisions.after.unread


def _is_private(host: str) -> bool:
    return "." not in host or host.endswith(_PRIVATE_DOMAINS)


def _lost_address_finding(links: Sequence[AddressLink]) -> FileFinding:
    link = links[0]
    users = name_list(dict.fromkeys(other.user.name for other in links))
    port = min(link.ports, default=None)
    address = f"{link.host}:{port}" if port else link.host
    if link.target is None:
        problem = f"`{address}`, which no deployment file defines"
        quoted = [address, link.host]
    else:
        offered = short_list([f"`{number}`" for number in sorted(link.offered.numbers)])
        problem = f"port `{port}` of '{link.host}', which listens on {offered}"
        quoted = [str(number) for number in (port, *sorted(link.offered.numbers))]
    return FileFinding(
        at=link.origin,
        about=link.user,
        key=address,
        rule="address",
        summary=f"'{link.user.name}' can no longer reach '{link.host}'",
        message=f"`{link.name}` in {users} points to {problem}. Connections that worked before will now fail",
        quoted=(link.name, *quoted),
        remedy="Use the same host and port at both ends.",
    )
