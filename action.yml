name: archlint
description: Check your architecture manifests, annotate the changes, and write a SARIF report
branding:
  icon: check-square
  color: blue

inputs:
  command:
    description: "`gate` blocks a change that adds a risk, and needs `fetch-depth: 0`. `check` reports all findings"
    default: check
  args:
    description: Extra options and arguments for the command, one per line, such as `--block=ALL`
    default: ""
  plugins:
    description: Plugin packages to install alongside archlint, one per line
    default: ""
  sarif:
    description: Where to write the SARIF report, for use with github/codeql-action/upload-sarif
    default: archlint.sarif
  comment:
    description: "Set to `true` to post and update a pull request comment. Requires the `pull-requests: write` permission"
    default: ""
  working-directory:
    description: The folder to check, recursively. `gate` covers the repository, unless `args` has a path such as `.`
    default: .

runs:
  using: composite
  steps:
    # On Linux, this Python needs LD_LIBRARY_PATH when the tool cache isn't at its build path (self-hosted runners,
    # containers). `update-environment: false` doesn't set it, so each step that runs Python does.
    # Never add an empty entry, because that would load libraries from the checkout.
    - id: python
      uses: actions/setup-python@v7
      with:
        python-version: "3.15"
        update-environment: false # the job keeps its own Python
    - name: Delete an older report
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        FOLDER: ${{ inputs.working-directory }}
        SARIF: ${{ inputs.sarif }}
      run: |
        # A report that was committed is not this run's, whether it is a file, a folder or a link.
        repository=$(cd -- "$GITHUB_WORKSPACE" && pwd -P)
        if [[ "$FOLDER" != /* && "$(pwd -P)/" != "$repository/"* ]]; then
          echo "::error::working-directory is a symlink that points outside the repository"
          exit 2
        fi
        folder=$(cd -- "$(dirname -- "$SARIF")" 2> /dev/null && pwd -P) || folder=
        if [[ "$folder/" == "$repository/"* ]]; then rm -rf -- "$SARIF"; fi # not what a linked folder holds elsewhere
    # Nothing of the checkout is imported: -P leaves the current folder out, and PYTHONPATH is not the job's.
    - name: Install archlint
      shell: bash
      env:
        PYTHON: ${{ steps.python.outputs.python-path }}
        PYTHONPATH: ""
        PLUGINS: ${{ inputs.plugins }}
      run: |
        export LD_LIBRARY_PATH="${PYTHON%/bin/*}/lib${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"
        packages=("${GITHUB_ACTION_PATH}[rules]")
        while IFS= read -r line; do
          if [[ -n "$line" ]]; then packages+=("$line"); fi
        done <<< "$PLUGINS"

        # No byte code: a check compiles the few modules that it imports.
        install_with_pip() {
          "$PYTHON" -P -m pip install --quiet --disable-pip-version-check --no-compile "$@"
        }

        # uv is quicker, but reads no setting of pip. It gets each as an option, and fails on one that it does not know.
        install_with_uv() {
          if grep -q '^ *-' <<< "$PLUGINS"; then return 1; fi # options for pip
          options=$(PIP_QUIET=0 "$PYTHON" -P -m pip config list | "$PYTHON" -P -c '
        import ast, re, sys
        harmless = "cache|timeout|retries|quiet|progress|compile|version-check|root-user|break-system|config-file"
        settings = {}
        for name, value in re.findall(r"(?m)^(?:global|install|:env:)\.(.*?)=(.*)", sys.stdin.read()):
            if not re.search(harmless, name) and settings.setdefault(name, value) != value:
                sys.exit(f"pip has two values for {name}, so uv is not used")
        for name, value in settings.items():
            for word in ast.literal_eval(value).split():
                print(f"--{name}={word}")
        ' | tr -d '\r') || return
          unset "${!UV_@}" # the job's own may name files of the checkout
          uv=$(mktemp -d "$RUNNER_TEMP/uv.XXXXXX")
          install_with_pip --target "$uv" uv==0.14.1 || return
          # As pip does, trust the certificates of the system, and take the best version of all indexes.
          "$uv/bin/uv" pip install --quiet --no-config --no-sources --cache-dir "$uv/cache" \
            --system-certs --index-strategy unsafe-best-match --python "$PYTHON" $options "$@"
        }

        arguments=(--target "$RUNNER_TEMP/archlint" "${packages[@]}")
        install_with_uv "${arguments[@]}" || install_with_pip "${arguments[@]}"
    - name: Check
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        PYTHON: ${{ steps.python.outputs.python-path }}
        PYTHONPATH: ${{ runner.temp }}/archlint
        COMMAND: ${{ inputs.command }}
        ARGUMENTS: ${{ inputs.args }}
        SARIF: ${{ inputs.sarif }}
        COMMENT: ${{ runner.temp }}/archlint-comment.md
      run: |
        export LD_LIBRARY_PATH="${PYTHON%/bin/*}/lib${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"

        # In a container, another user owns the workspace, and actions/checkout trusts it only for its own step.
        count=${GIT_CONFIG_COUNT:-0}
        export "GIT_CONFIG_KEY_$count=safe.directory" "GIT_CONFIG_VALUE_$count=$GITHUB_WORKSPACE"
        export GIT_CONFIG_COUNT=$((count + 1))

        rm -f -- "$COMMENT" # of an earlier use of the action in this job
        COMMAND=${COMMAND:-check} # an expression may give an empty input
        if [[ "$COMMAND" != check && "$COMMAND" != gate ]]; then
          echo "::error::command must be check or gate"
          exit 2
        fi
        arguments=("$COMMAND" --format github --output "sarif=$SARIF" --output "markdown=$GITHUB_STEP_SUMMARY")
        arguments+=(--output "markdown=$COMMENT")
        while IFS= read -r line; do
          if [[ -n "$line" ]]; then arguments+=("$line"); fi
        done <<< "$ARGUMENTS"
        "$PYTHON" -P -m archlint "${arguments[@]}"
    - name: Comment
      if: always() && !cancelled() && inputs.comment == 'true'
      shell: bash
      env:
        PYTHON: ${{ steps.python.outputs.python-path }}
        PYTHONPATH: ${{ runner.temp }}/archlint
        FOLDER: ${{ inputs.working-directory }}
        GITHUB_TOKEN: ${{ github.token }}
        ARCHLINT_COMMENT_KEY: ${{ inputs.args }} # jobs of a matrix have one name
        COMMENT: ${{ runner.temp }}/archlint-comment.md
      run: |
        export LD_LIBRARY_PATH="${PYTHON%/bin/*}/lib${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"
        "$PYTHON" -P -m archlint.cli.comment "$COMMENT" "$FOLDER"
