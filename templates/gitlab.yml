# Blocks a merge request that adds a risk. Needs ARCHLINT_SOURCE, plus ARCHLINT_GITLAB_TOKEN to comment. See docs/gate.md.
# It repeats the steps in gitlab-install.yml, so it also works as a copy or with `include: remote`.
archlint:
  image: python:3.15
  # Each pipeline has this stage, and GitLab starts no pipeline for it alone. A merge request pipeline with only
  # this job would decide the merge instead of the project's tests.
  stage: .pre
  inherit:
    default: [tags, interruptible, retry] # not scripts, services or caches, which are meant for other images
  variables:
    GIT_DEPTH: "0" # full history, to compare with the base commit
  script:
    - rm -rf archlint-comment.md gl-code-quality-report.json # don't reuse committed reports
    # uv would fetch the whole history of git+URL@COMMIT. This prints a folder with that commit alone, or fails.
    - |
      fetch_commit() (
        commit=${1##*@}
        case $commit in */* | *[#:]*) return 1 ;; esac
        case $1 in git+*@*) url=${1#git+} ;; *) return 1 ;; esac
        folder=$(mktemp -d) && cd "$folder" &&
          git init --quiet &&
          git fetch --quiet --depth 1 -- "${url%@*}" "$commit" 2> /dev/null &&
          git checkout --quiet FETCH_HEAD >&2 &&
          test ! -e .gitmodules &&
          echo "$folder"
      )
    # uv is faster than pip. It gets pip's settings as options, and pip is the fallback if it fails.
    - |
      install_with_uv() (
        unset $(env | grep -o '^UV_[A-Z_]*') # they may point to files in the checkout
        options=$(PIP_QUIET=0 pip config list | python -P -c '
      import ast, re, sys
      harmless = "cache|timeout|retries|quiet|progress|compile|version-check|root-user|break-system|config-file"
      settings = {}
      for name, value in re.findall(r"(?m)^(?:global|install|:env:)\.(.*?)=(.*)", sys.stdin.read()):
          if not re.search(harmless, name) and settings.setdefault(name, value) != value:
              sys.exit(f"pip has two values for {name}, so uv is not used")
      for name, value in settings.items():
          for word in ast.literal_eval(value).split():
              print(f"--{name}={word}")
      ') || return
        pip install --quiet uv==0.14.1 || return
        if folder=$(fetch_commit "$1"); then shift && set -- "$folder" "$@"; fi
        python -P -m uv pip install --quiet --no-config --no-sources --cache-dir "$(mktemp -d)" \
          --python "$(command -v python)" --system-certs --index-strategy unsafe-best-match $options "$@"
      )
      install_packages() { install_with_uv "$@" || pip install --quiet --no-compile "$@"; }
    - install_packages "${ARCHLINT_SOURCE:?set it to git+URL@COMMIT of your copy of archlint}" common-expression-language
    - test "$CI_MERGE_REQUEST_SOURCE_PROJECT_ID" != "$CI_MERGE_REQUEST_PROJECT_ID" || accept=--allow-new-ignores
    - base=${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA} # the first is set for merged results
    - archlint check --new-since "${base:-origin/$CI_DEFAULT_BRANCH}" --fail-on warning ${accept:-}
      --output markdown=archlint-comment.md --output gitlab=gl-code-quality-report.json
  after_script:
    - python -P -m archlint.cli.comment archlint-comment.md
  artifacts:
    when: always
    reports:
      codequality: gl-code-quality-report.json
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    # Jobs without rules run in branch pipelines, and the latest of those then decides the merge.
    - if: $CI_COMMIT_BRANCH && $CI_COMMIT_BRANCH != $CI_DEFAULT_BRANCH &&
        ($CI_COMMIT_REF_PROTECTED != "true" || $CI_OPEN_MERGE_REQUESTS)
