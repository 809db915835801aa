# Keeps one comment on each merge request up to date. Needs ARCHLINT_SOURCE and ARCHLINT_GITLAB_TOKEN: see docs/gate.md.
include:
  - local: templates/gitlab-install.yml

archlint-comment:
  image: python:3.13
  variables:
    GIT_DEPTH: "0" # the commits that the change is compared with
  script:
    - rm -rf archlint-comment.md # if committed, it is not this run's
    - !reference [.install-archlint, script]
    - base=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA} # the first is set for merged results
    - archlint check --isolated --exit-zero --new-since "$base" --output markdown=archlint-comment.md || code=$?
    - python -P -m archlint.cli.comment archlint-comment.md
    - test -z "${code:-}" || exit "$code"
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
