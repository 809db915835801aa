"""Holds cloud resources during drafting: their identifiers, their relations and their components."""

from __future__ import annotations

import re
from collections.abc import Iterator

from msgspec import Struct, field

from archlint.importers.drafting.cloud_addresses import cloud_addresses, may_be_in_region
from archlint.importers.drafting.draft import Component
from archlint.importers.drafting.names import as_name
from archlint.importers.drafting.resource_kinds import KINDS
from archlint.knowledge.words import word_list
from archlint.production import resources as deployed
from archlint.production.parts import Origin
from archlint.production.values import Value

MONITOR = re.compile("|".join(word_list("monitor")), re.IGNORECASE)
_ARN = re.compile(r"arn:[\w-]+:([\w-]+):([\w-]*):(\w*):(.+)", re.DOTALL)
_INVOKED = re.compile(r"functions/(arn:[^/]+)/invocations")
_IDENTIFYING_ATTRIBUTES = (
    "arn", "id", "self_link", "invoke_arn", "qualified_arn", "url", "dns_name", "address", "endpoint",
    "reader_endpoint",
    "domain_name", "bucket_domain_name", "bucket_regional_domain_name", "configuration_endpoint_address",
    "primary_endpoint_address", "default_hostname", "fqdn", "uri", "stream_arn", "execution_arn", "latest_version",
    "bootstrap_brokers", "bootstrap_brokers_tls", "connection_name", "private_dns", "public_dns", "repository_url",
    "default_action", "hostname", "bucket", "function_name", "name",
)  # fmt: skip
PHYSICAL_NAMES = (
    "function_name", "queue_name", "bucket", "identifier", "cluster_identifier", "replication_group_id", "cluster_id",
    "domain_name", "name",
)  # fmt: skip
"""Attributes of Terraform that hold the name of a resource in the cloud."""
ALIKE_BY = ("instance_type", "ami", "machine_type", "size", "vm_size", "image")
"""Machines that differ in one of these attributes cannot replace each other."""
_TYPE_BY_ARN_SERVICE = {
    "sqs": "aws_sqs_queue", "sns": "aws_sns_topic", "lambda": "aws_lambda_function", "kinesis": "aws_kinesis_stream",
    "dynamodb": "aws_dynamodb_table", "s3": "aws_s3_bucket", "states": "aws_sfn_state_machine",
    "events": "aws_cloudwatch_event_bus", "kafka": "aws_msk_cluster", "rds": "aws_db_instance",
}  # fmt: skip
"""The usual resource type of each service in an ARN."""


class Resource(deployed.Resource):
    """A cloud resource. Equal resources that can replace each other are one, with a `count`."""

    count: int = 1
    is_counted: bool = True
    """False where the source does not show how many instances or members there are."""
    key: str = ""
    others: list[Value] = field(default_factory=list)
    """The bodies of the other instances."""
    offered: tuple[str, ...] = ()
    """For a network in a module: the ids of the targets that are passed to the module."""
    aws_major: int = 0
    """The oldest major version of Terraform's provider for AWS that may apply it; 0 where that is not known."""
    image_expressions: tuple[str, ...] | None = None
    """For each container, a text that identifies its image, or "". None where the source has no such texts."""
    component: Component | None = None


class Lead(Struct, frozen=True):
    """A route from a network to the resource with the id `to`."""

    to: str
    origin: Origin


class Cloud:
    """All resources of an import, in the order of the files, with their relations."""

    def __init__(self) -> None:
        self._resources: dict[str, Resource] = {}
        self._components_by_identifier: dict[str, str | None] = {}
        self._others_by_identifier: dict[str, str | None] = {}
        self._named: dict[tuple[str, str], str | None] = {}
        self._stands_for: dict[str, str] = {}
        self._attached: dict[str, list[Resource]] = {}
        self._users: dict[str, list[Resource]] | None = None
        self.leads: dict[str, list[Lead]] = {}
        self.dead_letters: set[str] = set()
        self.hidden_dead_letters: set[str] = set()
        """Scopes in which a dead letter queue is not known: it may be any that nothing else uses."""
        self.hidden_sources: set[str] = set()
        """Scopes with a redrive policy for a queue that is not known."""
        self.may_hide_alarms = False
        """Whether a module or stack that was not read may hold alarms on these resources, or policies of queues."""
        self.integrations: list[tuple[Resource, Value]] = []
        """Each gateway, paired with an integration that forwards some of its requests."""
        self.awaited: dict[tuple[Component, Component], bool] = {}
        """By a gateway and its target: whether any integration waits for the answer."""
        self.scheduled: list[tuple[str, Value]] = []
        """Each job that runs a task of ECS, with what names the definition of the task."""
        self.run_on_schedule: set[str] = set()
        """The services that a schedule invokes."""

    def add(self, resource: Resource) -> None:
        self._resources[resource.id] = resource
        self._index(resource, resource.body)

    def also(self, resource: Resource, body: Value) -> None:
        """Add the body of a further instance to a resource."""
        resource.others.append(body)
        self._index(resource, body)

    def _index(self, resource: Resource, body: Value) -> None:
        """Record the ARNs, ids, addresses and physical name by which a resource can be found."""
        self._users = None
        normalised_keys = {key.replace("_", "").lower() for key in body.part.value} if body.part.is_mapping else ()
        for name in _IDENTIFYING_ATTRIBUTES:
            text = body.get(name).text() if name.replace("_", "") in normalised_keys else None
            # Apart from `arn` and `id`, only values that resemble an ARN, URL or host name are indexed.
            if text and len(text) > 3 and (":" in text or "." in text or name in ("arn", "id")):
                table = self._components_by_identifier if resource.type in KINDS else self._others_by_identifier
                _register_identifier(table, text.strip(), resource.id)
        if resource.physical:
            key = (resource.type, resource.physical)
            # A name that two resources share identifies neither.
            self._named[key] = resource.id if self._named.setdefault(key, resource.id) == resource.id else None

    def identify(self, text: str) -> str | None:
        """Return the id of the resource that an ARN, a queue's URL or a cloud id refers to, or None."""
        text = text.strip()
        resource_id = self._components_by_identifier.get(text) or self._others_by_identifier.get(text)
        if resource_id is not None or not text.startswith(("arn:", "http")):
            return resource_id
        invoked = _INVOKED.search(text)
        if invoked:
            return self.identify(invoked[1])
        if type_and_name := arn_names(text):
            resource = self.named(*type_and_name)
            region = text.split(":")[3]
        elif queue := next(cloud_addresses(text, {"aws_sqs_queue"}), None):
            resource = self.named("aws_sqs_queue", queue.name)
            region = queue.region
        else:
            return None
        return resource.id if resource is not None and may_be_in_region(resource, region) else None

    def named(self, type: str, name: str) -> Resource | None:
        """Return the resource with this type and physical name, or None."""
        id = self._named.get((type, name))
        return self._resources.get(id) if id is not None else None

    def __iter__(self) -> Iterator[Resource]:
        return iter(list(self._resources.values()))

    def of(self, *types: str) -> Iterator[Resource]:
        """Yield the resources of these types."""
        return (resource for resource in self if resource.type in types)

    def resource(self, id: str) -> Resource | None:
        return self._resources.get(id)

    def users_of(self, resource: Resource) -> list[Resource]:
        """Return the other resources that refer to a resource."""
        if self._users is None:
            self._users = {}
            for user in self:
                for id in user.body.targets():
                    self._users.setdefault(id, []).append(user)
        return [user for user in self._users.get(resource.id, ()) if user is not resource]

    def stand_for(self, id: str, target_id: str) -> None:
        """Make references to `id` lead to the resource `target_id`, as an alias leads to its function."""
        if id != target_id:
            self._stands_for[id] = target_id

    def attach(self, parent: Resource, resource: Resource) -> None:
        """Attach a resource to the `parent` that it configures."""
        self._attached.setdefault(parent.id, []).append(resource)

    def attached(self, parent: Resource, *types: str) -> list[Resource]:
        """Return the resources of these types that are attached to `parent`."""
        return [resource for resource in self._attached.get(parent.id, ()) if resource.type in types]

    def lead(self, network: Resource, target: Resource, origin: Origin) -> None:
        """Record that a network passes requests to a resource."""
        network_leads = self.leads.setdefault(network.id, [])
        if all(lead.to != target.id for lead in network_leads) and target is not network:
            network_leads.append(Lead(target.id, origin))

    def follow(self, id: str) -> Resource | None:
        """Return the resource that an id leads to, through aliases, or None."""
        for _ in range(10):  # bounded, in case aliases form a cycle
            if id not in self._stands_for:
                break
            id = self._stands_for[id]
        return self._resources.get(id)

    def reached(self, value: Value, *types: str) -> list[Resource]:
        """Return the resources that a value refers to, through aliases. If types are given, only those of the types."""
        resources = {}
        for id in value.targets():
            resource = self.follow(id)
            if resource is not None and (not types or resource.type in types):
                resources[resource.id] = resource
        return list(resources.values())

    def called(self, name: Value, type: str) -> list[Resource]:
        """Return the resource with this type and `name` attribute as a one-item list, or [] unless it is unique.

        A Terraform state has names where a plan has references.
        """
        matching = [
            resource for resource in self.of(type) if name.text() and resource.get("name").text() == name.text()
        ]
        return matching if len(matching) == 1 else []

    def components(self, value: Value) -> list[tuple[Resource, Component]]:
        """Return the resources that a value refers to and that are components, each with its component."""
        return [(resource, resource.component) for resource in self.reached(value) if resource.component is not None]

    def single(self, value: Value, *types: str) -> Resource | None:
        """Return the first resource of these types that a value refers to, or None."""
        resources = self.reached(value, *types)
        return resources[0] if resources else None


def _register_identifier(table: dict[str, str | None], text: str, id: str) -> None:
    """Map a text and its host to a resource's id. An identifier that two resources share maps to None."""
    for name in (text, _host(text)):
        if name:
            table[name] = id if table.setdefault(name, id) == id else None


def _host(text: str) -> str:
    """Return the host of an address or endpoint, or "" for any other text."""
    if text.startswith("arn:") or ("." not in text):
        return ""
    return text.rpartition("://")[2].partition("/")[0].partition(":")[0]


def topic_name(resource: Resource) -> str:
    """Return the topic name of a queue or topic: its physical name if that is valid, or else its component's name."""
    assert resource.component is not None
    physical = resource.physical or ""
    return physical if physical and as_name(physical) == physical else resource.component.name


def arn_names(arn: str) -> tuple[str, str] | None:
    """Return the resource type and physical name in an ARN, or None if its service is not supported."""
    matched = _ARN.fullmatch(arn)
    if not matched or matched[1] not in _TYPE_BY_ARN_SERVICE:
        return None
    service, _region, _account, rest = matched.groups()
    if service == "rds" and rest.startswith("cluster:"):
        return "aws_rds_cluster", rest.removeprefix("cluster:")
    if service == "dynamodb":
        name = rest.removeprefix("table/").partition("/")[0]
    elif service == "lambda":
        name = rest.removeprefix("function:").partition(":")[0]
    elif service in ("kinesis", "states", "events", "kafka"):
        name = re.split(r"[/:]", rest)[1] if re.search(r"[/:]", rest) else rest
    elif service == "rds":
        name = rest.rpartition(":")[2]
    else:
        name = rest.partition("/")[0]
    return (_TYPE_BY_ARN_SERVICE[service], name) if name else None
