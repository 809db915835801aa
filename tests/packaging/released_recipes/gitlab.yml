# A recipe of an earlier manual. Teams have copied it, so it must keep working.
include:
  - project: OWNER/archlint
    ref: v0.1.0
    file: templates/gitlab-install.yml

archlint:
  image: python:3.15
  variables:
    GIT_DEPTH: "0" # full history, to find the base commit
  script:
    - rm -rf archlint-comment.md gl-code-quality-report.json # discard any committed reports
    - !reference [.install-archlint, script]
    - test "$CI_MERGE_REQUEST_SOURCE_PROJECT_ID" != "$CI_MERGE_REQUEST_PROJECT_ID" || accept=--allow-new-ignores
    - base=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA} # the first is set for merged results
    - archlint check --new-since "$base" --fail-on warning --block CORE ${accept:-}
      --output markdown=archlint-comment.md --output gitlab=gl-code-quality-report.json
  after_script:
    - python -P -m archlint.cli.comment archlint-comment.md
  artifacts:
    when: always
    reports:
      codequality: gl-code-quality-report.json
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
