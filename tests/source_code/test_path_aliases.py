"""Imports are resolved as TypeScript's handbook describes `paths`, `baseUrl` and `extends`."""

import pytest

from archlint.source_code.syntax.path_aliases import aliased_paths, aliases_in

PATHS = '"paths": {"@app/*": ["src/*", "gen/*"], "@app/db/*": ["db/*"], "@app/db/pool": ["pool.ts"]}'


def resolved(imported, files):
    return aliased_paths(imported, aliases_in("web/tsconfig.json", lambda path: files.get(path, "")))


@pytest.mark.parametrize(
    ("imported", "paths"),
    [
        ("@app/a/b", ["web/src/a/b", "web/gen/a/b"]),
        ("@app/db/rows", ["web/db/rows"]),
        ("@app/db/pool", ["web/pool.ts"]),
        ("axios", []),
    ],
)
def test_the_most_specific_pattern_wins(imported, paths):
    assert resolved(imported, {"web/tsconfig.json": f'/* a */ {{"compilerOptions": {{{PATHS},}}}} // b'}) == paths


@pytest.mark.parametrize(("own", "path"), [("", "db/rows"), ('"baseUrl": "lib"', "web/lib/db/rows")])
def test_inherited_paths_start_at_their_own_file_or_at_the_base_url(own, path):
    files = {
        "web/tsconfig.json": f'{{"extends": ["@tsconfig/node20", "../base"], "compilerOptions": {{{own}}}}}',
        "base.json": f'{{"compilerOptions": {{{PATHS}}}}}',
    }
    assert resolved("@app/db/rows", files) == [path]


@pytest.mark.parametrize(
    "text", ["", "[1]", "{", "[" * 5000, '{"extends": "./tsconfig"}', '{"compilerOptions": {"paths": {"@app/*": 1}}}']
)
def test_a_broken_file_has_no_aliases(text):
    assert resolved("@app/a", {"web/tsconfig.json": text}) == []
