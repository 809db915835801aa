# Stops a merge request that adds a risk. Needs ARCHLINT_SOURCE, and for the comment ARCHLINT_GITLAB_TOKEN: see docs/gate.md.
include:
  - local: templates/gitlab-install.yml

archlint:
  image: python:3.13
  variables:
    GIT_DEPTH: "0" # the commits that the change is compared with
  script:
    - rm -rf archlint-comment.md gl-code-quality-report.json # if committed, they are not this run's
    - !reference [.install-archlint, script]
    - test "$CI_MERGE_REQUEST_SOURCE_PROJECT_ID" != "$CI_MERGE_REQUEST_PROJECT_ID" || accept=--allow-new-ignores
    - base=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA} # the first is set for merged results
    - archlint check --new-since "$base" --fail-on warning ${accept:-}
      --output markdown=archlint-comment.md --output gitlab=gl-code-quality-report.json
  after_script:
    - python -P -m archlint.cli.comment archlint-comment.md
  artifacts:
    when: always
    reports:
      codequality: gl-code-quality-report.json
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
