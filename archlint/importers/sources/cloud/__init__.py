"""Drafts manifest components from the cloud resources in templates, plans and state files.

A source converts its files to `Resource`s whose references are `Link`s, and `drafting.draft_resources`
does the rest. Types use Terraform's names. `resource_kinds.py` translates CloudFormation's.

- If several functions share a role that can write to a table, its callers are those that name the table, or all of them
  if none does. A role shared by three or more doesn't show who uses a queue or who writes. A delete-only permission
  can't cause a duplicate.
- A scheduled Lambda function repeats its writes, unless `MaximumRetryAttempts` is 0.
- A Service Bus subscription's consumer is the app that names it in its settings, scales on it, or has its receiver
  role.
- If route tables or the VPC module route all of a workload's subnets to one NAT gateway, the draft lists the gateway
  under `depends_on` with `required: false`. Every call to an external then passes through it, and LAW121 reports its
  zone. If there is no such workload, the gateway gets the `served_zones` setting.
- Azure zones come from the zone redundancy flags of App Service plans, Container App environments, SQL and Cosmos DB, a
  flexible server's standby, Redis's `zones`, and a storage account's replication. If a flag is off, the zone is named
  after its resource (`of-azurerm_service_plan.web`), because Azure doesn't say which zone it uses.
"""
