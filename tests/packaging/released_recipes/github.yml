# A recipe of an earlier manual. Teams have copied it, so it must keep working.
name: architecture
on: [pull_request, merge_group]

jobs:
  archlint:
    runs-on: ubuntu-latest
    permissions:
      contents: read
      pull-requests: write # for the comment
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          fetch-depth: 0 # full history, to find the base commit
      - uses: OWNER/archlint@v0.1.0
        with:
          comment: "true"
          args: |
            --new-since=${{ github.event.merge_group.base_sha || format('origin/{0}', github.base_ref) }}
            --fail-on=warning
            --block=CORE
            ${{ github.event.pull_request.head.repo.full_name == github.repository && '--allow-new-ignores' || '' }}
            ${{ github.event_name == 'merge_group' && '--allow-new-ignores' || '' }}
