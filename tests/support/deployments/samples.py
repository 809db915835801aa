"""Small input files for `import`, `init` and `drift`."""

from __future__ import annotations

MODEL = """\
threagile_version: 1.0.0
title: Clinic
technical_assets:
  Booking:
    id: booking
    type: process
    technology: web-service-rest
    redundant: false
    communication_links:
      Calendar: {target: calendar, protocol: "jdbc://u:pw@h"}
  Calendar:
    id: calendar
    type: datastore
    technology: database
    tags: [postgresql]
"""
SQL = """resource "google_sql_database_instance" "main" {
  database_version = "POSTGRES_17"
  settings {
    availability_type = "REGIONAL"
  }
}
"""
