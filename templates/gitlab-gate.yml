# Runs `archlint gate` on each merge request, and on each push to the default branch. See docs/gate.md.
# Needs ARCHLINT_SOURCE, plus ARCHLINT_GITLAB_TOKEN to comment.
include:
  - local: templates/gitlab-install.yml # under `include: project`, this is a path in that project

archlint:
  image: python:3.15
  variables:
    GIT_DEPTH: "0" # full history, to find the base commit
  script:
    - rm -rf archlint-comment.md gl-code-quality-report.json # don't reuse committed reports
    - !reference [.install-archlint, script]
    - archlint gate --output markdown=archlint-comment.md --output gitlab=gl-code-quality-report.json
  after_script:
    - python -P -m archlint.cli.comment archlint-comment.md
  artifacts:
    when: always
    reports:
      codequality: gl-code-quality-report.json
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
