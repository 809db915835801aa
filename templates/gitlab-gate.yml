# Runs `archlint gate` in the merge request and branch pipelines of a project. See docs/gate.md.
# Needs ARCHLINT_SOURCE, plus ARCHLINT_GITLAB_TOKEN to comment.
include:
  - local: templates/gitlab-install.yml # under `include: project`, this is a path in that project

archlint:
  image: python:3.15
  # Each pipeline has this stage, and GitLab starts no pipeline for it alone. A merge request pipeline with only
  # this job would decide the merge instead of the project's tests.
  stage: .pre
  inherit:
    default: [tags, interruptible, retry] # not scripts, services or caches, which are meant for other images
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
    - if: $CI_PIPELINE_SOURCE == "external_pull_request_event"
    - if: $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH
    # Jobs without rules run in branch pipelines, and the latest of those then decides the merge.
    - if: $CI_COMMIT_BRANCH && $CI_COMMIT_BRANCH != $CI_DEFAULT_BRANCH &&
        ($CI_COMMIT_REF_PROTECTED != "true" || $CI_OPEN_MERGE_REQUESTS)
