"""Which new images and versions of a store are known to be safe, and which are known to reject its data."""

from __future__ import annotations

import pytest

from archlint.importers.drafting.technologies import of_image
from archlint.knowledge.generated.known_signs import KINDS
from archlint.knowledge.parsing import rows_of
from archlint.knowledge.words import word_set
from archlint.production.images import Image, image_of
from archlint.production.parts import UNKNOWN_TEXT
from archlint.production.store_versions import StoreVersion, doubt_about, engine_named, is_unreadable

DOUBTS = {
    None: """
        postgres:17.2 postgres:17.6
        postgres:17 postgres:17.6
        postgres:17.6 postgres:17
        postgres:9.6.1 postgres:9.6.24
        postgres:17 postgres:17-bookworm
        postgres:17.2-alpine3.20 postgres:17.6-alpine3.22
        postgres:17 postgres:17@sha256:aa
        postgres:17@sha256:aa postgres:17@sha256:bb
        postgres postgres:latest@sha256:aa
        postgres:17 public.ecr.aws/docker/library/postgres:17
        postgres:17.2 registry.example.org:5000/mirror/postgres:17.6
        bitnami/postgresql:16.1.0-debian-11-r15 docker.io/bitnamilegacy/postgresql:16.4.0-debian-12-r3
        bitnami/redis:7.2.4 registry.example.org/redis:7.2.4
        elasticsearch:8.15.0 docker.elastic.co/elasticsearch/elasticsearch:8.17.1
        valkey/valkey:8.0 ghcr.io/valkey-io/valkey:8.1
        ghcr.io/cloudnative-pg/postgresql:16.4-12 ghcr.io/cloudnative-pg/postgresql:16.5-1
        pgvector/pgvector:pg16 pgvector/pgvector:0.8.0-pg16
        timescale/timescaledb:2.14.2-pg15 timescale/timescaledb:2.17.0-pg15
        postgis/postgis:16-3.4 postgis/postgis:16-3.5
        mysql:8.0.36 mysql:8.0.40-oracle
        mysql:8 mysql:8.4.3
        mongo:7 mongo:7.0.14-jammy
        redis:7 redis:7.4.1
        redis:7.2 redis:7.4-alpine
        rabbitmq:3.12 rabbitmq:3.13-management
        rabbitmq:3-management rabbitmq:3.13.7-management
        apache/kafka:3.7.0 apache/kafka:3.9.1
        mcr.microsoft.com/mssql/server:2022-CU12-ubuntu-20.04 mcr.microsoft.com/mssql/server:2022-CU14-ubuntu-22.04
    """,
    "major version": """
        postgres:16.1 postgres:17-alpine
        postgres:9.5 postgres:9.6
        mysql:8.0.36 mysql:8.4
        mysql:8.0 mysql:8
        mariadb:10.6 mariadb:10.11
        mongo:4.2 mongo:4.4
        rabbitmq:3.13 rabbitmq:4.0
        redis:7.4 redis:8.0
        timescale/timescaledb:2.14-pg15 timescale/timescaledb:2.14-pg16
        strimzi/kafka:0.45.0-kafka-3.9.0 strimzi/kafka:0.46.0-kafka-4.0.0
        typesense/typesense:0.24.1 typesense/typesense:0.25.0
    """,
    "skipped version": """
        rabbitmq:4.1 rabbitmq:4.3
        quay.io/coreos/etcd:v3.4.30 quay.io/coreos/etcd:v3.6.0
    """,
    "downgrade": """
        postgres:17.6 postgres:17.2
        postgres:17 postgres:16
        redis:7 redis:7.2
        redis:8 redis:8.2
        mysql:8 mysql:8.0.36
        nats:2.11 nats:2.10
    """,
    "unknown version": f"""
        postgres:16.1 postgres:latest
        postgres:16.1 postgres
        postgres:latest postgres:17
        postgres:17 postgres:{UNKNOWN_TEXT}
        postgres:17.6 postgres:17rc1
        postgres:latest@sha256:aa postgres:latest@sha256:bb
        acme/postgres:1234567 acme/postgres:12abcde
        minio/minio:RELEASE.2024-01-01T16-36-33Z minio/minio:RELEASE.2022-10-24T18-35-07Z
        rabbitmq:4 rabbitmq:4.1
    """,
    "other image": """
        redis:7.2 valkey/valkey:7.2
        redis:7.2 bitnami/redis:7.2
        postgres:17 supabase/postgres:17
        postgres:17 pgvector/pgvector:pg17
        bitnami/kafka:3.7.0 apache/kafka:3.7.0
        bitnami/redis:7.2 registry.example.org/library/redis:7.2
    """,
    "other variant": """
        postgres:17 postgres:17-alpine
        postgres:17.2-bullseye postgres:17.6-trixie
        neo4j:5.20-enterprise neo4j:5.21
        postgis/postgis:16-3.5 postgis/postgis:16-3.4
        acme/postgres:14-vectorchord0.4.3-pgvectors0.2.0 acme/postgres:14-vectorchord0.4.3
    """,
}


def version_of(image: str) -> StoreVersion:
    return StoreVersion(engine_named(of_image(image).slug), image_of(image))


@pytest.mark.parametrize(
    ("old", "new", "doubt"),
    [(*line.split(), doubt) for doubt, lines in DOUBTS.items() for line in lines.strip().splitlines()],
)
def test_the_doubt_about_an_image(old, new, doubt):
    assert doubt_about(version_of(old), version_of(new)) == doubt


@pytest.mark.parametrize(
    ("engine", "old", "new", "doubt"),
    [
        ("aurora-mysql", "8.0.mysql_aurora.3.04.0", "8.0.mysql_aurora.3.08.1", None),
        ("aurora-mysql", "8.0.mysql_aurora.3.08.1", "8.0.mysql_aurora.3.04.0", "other variant"),
        ("aurora-mysql", "5.7.mysql_aurora.2.11.2", "8.0.mysql_aurora.3.04.0", "major version"),
        ("mysql", "mysql_8_0", "mysql_8_0_36", None),
        ("mysql", "mysql_8_0", "mysql_8_4", "major version"),
        ("elasticache", "6.x", "6.2", None),
        ("msk", "3.6.0", "3.7.x", None),
        ("msk", "3.7.x", "3.7.x.kraft", "other variant"),
        ("rds", "8.0.40", "8.4.3", "major version"),
        ("rds", "16.3", "16.4", None),
    ],
)
def test_the_doubt_about_a_managed_engine(engine, old, new, doubt):
    before, after = (StoreVersion(engine_named(engine), Image(tag=tag)) for tag in (old, new))
    assert doubt_about(before, after) == doubt


@pytest.mark.parametrize(
    ("old", "new", "is_rejected"),
    [
        ("elasticsearch:8.17.1", "elasticsearch:8.17.0", True),
        ("bitnami/elasticsearch:8", "bitnami/elasticsearch:8.15.0", False),
        ("acme/opensearch:2.1.0", "acme/opensearch:2.0.0", False),
        ("mysql:8.4", "mysql:8.0", True),
        ("mysql:8.0.40", "mysql:8.0.36", False),
        ("mysql:8.4", "mysql:8", False),
        ("postgres:17", "postgres:16", False),
        ("redis:7", "redis:6.2", True),
        ("redis:7", "redis:7.0", False),
        ("redis:8.0", "redis:7.4", False),
        ("redis:8.0", "redis:7", False),
        ("redis:8.0", "redis:latest", False),
        ("redis:7.4", "valkey/valkey", True),
        ("redis:7.2", "valkey/valkey:8", False),
    ],
)
def test_only_a_certain_rejection_counts(old, new, is_rejected):
    assert is_unreadable(version_of(old), version_of(new)) is is_rejected


def test_the_tables_name_known_technologies_and_their_sources():
    known = {*KINDS, *word_set("chart of a datastore")}
    assert all(set(names.split()) <= known and source for names, _, _, source in rows_of("store_versions.tsv"))
    assert all({writer, reader} <= known and source for writer, _, reader, _, source in rows_of("unreadable_data.tsv"))
