#!/bin/sh
# The end of `make demo`: two teams in their own repositories, and a change of each that breaks the other. $1 is archlint.
set -eu
archlint=$(cd "$(dirname "$1")" && pwd)/$(basename "$1")
teams=$(mktemp -d)
trap 'rm -rf "$teams"' EXIT
cp -R "$(dirname "$0")/../examples/teams/." "$teams"
unset GIT_DIR GIT_WORK_TREE GIT_INDEX_FILE
export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1
mkdir "$teams/company"
for team in billing shop; do
    cd "$teams/$team"
    git init --quiet --initial-branch=main
    git add .
    git -c user.name=demo -c user.email=demo@example.org commit --quiet --message "The system $team"
    "$archlint" export -o "../company/$team.archlint.yaml"
done

change() {
    cd "$teams/$1"
    git show HEAD:archlint.yaml | sed "$2" > archlint.yaml
    printf '\nChecking across teams. The %s team changes one line:\n\n' "$1"
    git --no-pager diff --unified=0 | grep '^[-+]'
    printf '\n$ archlint gate HEAD\n'
    code=0
    "$archlint" gate HEAD --no-cache || code=$?
    test "$code" -eq 1
}
change shop 's/share: 20%/share: 100%/'
change billing 's/replicas: 6/replicas: 2/'
