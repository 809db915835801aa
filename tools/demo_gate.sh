#!/bin/sh
# Part of `make demo`: one changed line in copies of two examples, and what the gate says. $1 is archlint.
set -eu
archlint=$(cd "$(dirname "$1")" && pwd)/$(basename "$1")
examples=$(cd "$(dirname "$0")/../examples" && pwd)
copies=$(mktemp -d)
trap 'rm -rf "$copies"' EXIT
unset GIT_DIR GIT_WORK_TREE GIT_INDEX_FILE
export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1

# Arguments: the example, its file, the edit for sed, the title, and any options for the gate.
change() {
    cp -R "$examples/$1" "$copies/$1"
    cd "$copies/$1"
    git init --quiet --initial-branch=main
    git add .
    git -c user.name=demo -c user.email=demo@example.org commit --quiet --message "The example"
    git show "HEAD:$2" | sed "$3" > "$2"
    printf '\n%s A commit changes one line:\n\n' "$4"
    git --no-pager diff --unified=0 | grep '^[-+]'
    shift 4
    printf '\n$ archlint gate HEAD%s\n' "${1:+ $*}"
    code=0
    "$archlint" gate HEAD "$@" --no-cache || code=$?
    test "$code" -eq 1
}
change bookshop chart/values-production.yaml 's/maxReplicas: 20/maxReplicas: 12/' "Blocking a risky change."
change checkout pay.py '/Idempotency-Key/d' "Blocking code that no longer matches its manifest."
