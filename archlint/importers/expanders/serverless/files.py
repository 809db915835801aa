"""Recognises the files of the Serverless Framework."""

from __future__ import annotations

from archlint.production.parts import SourceFile

FORM = "Serverless service"
DATA_SUFFIXES = (".yml", ".yaml", ".json")
NAMES = tuple(f"serverless{suffix}" for suffix in DATA_SUFFIXES)
COMPOSE_NAMES = tuple(f"serverless-compose{suffix}" for suffix in DATA_SUFFIXES)


def is_a_service(file: SourceFile) -> bool:
    return any(part["service"] and part["provider"] and not part["apiVersion"] for part in file.documents[:1])
