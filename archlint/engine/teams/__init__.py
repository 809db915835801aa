"""Reads other teams' systems, which contribute to a run's values but aren't checked in their own right.

See docs/reference/teams-rules.md.

- Their files are only data. archlint never loads their configuration, rules or plugins, or quotes their lines.
- Each system enters a run as a plain manifest. A live manifest is exported first, so no stage sees its deployment
  files.
- Checks visit them with the settings of the user's system. A finding in them is only shown at the user's line that
  causes it.
"""
