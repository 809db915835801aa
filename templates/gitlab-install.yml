# Steps that install ARCHLINT_SOURCE, for the script of any job. It adds no job itself: see docs/reference/ci.md.
.install-archlint:
  script:
    # uv is quicker than pip. It gets the settings of pip as options; if it fails, pip installs.
    - |
      install_with_uv() (
        unset $(env | grep -o '^UV_[A-Z_]*') # they may name files of the checkout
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
        pip install --quiet uv==0.13.15 || return
        python -P -m uv pip install --quiet --no-config --no-sources --cache-dir "$(mktemp -d)" \
          --python "$(command -v python)" --system-certs --index-strategy unsafe-best-match $options "$@"
      )
      install_packages() { install_with_uv "$@" || pip install --quiet --no-compile "$@"; }
    - install_packages "${ARCHLINT_SOURCE:?set it to git+URL@COMMIT of your copy of archlint}" common-expression-language
