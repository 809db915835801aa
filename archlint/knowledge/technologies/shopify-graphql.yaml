slug: shopify-graphql
name: Shopify GraphQL Admin API
kinds: [external]
machines: none
aliases: [shopify-graphql-api, shopify-admin-graphql]
plans:
  key: plan
  names: [standard, advanced, plus, enterprise]
  aliases: {basic: standard, grow: standard, shopify-plus: plus, advanced-shopify: advanced, commerce-components: enterprise}

x-sources:
  graphql: &graphql {title: "Shopify documentation: API limits", url: "https://shopify.dev/docs/api/usage/limits", year: 2025}

limits:
  - id: query_rate
    by_plan: {standard: 100, advanced: 200, plus: 1000, enterprise: 2000}
    unit: requests/s
    scope: app and shop
    kind: quota
    measure: request_rate
    breaks: additional queries are rejected
    key: shops
    per_key: 1
    error: THROTTLED
    note: the source counts points; a query for one object costs 1, a list more
    advice: Cache responses, or use bulk operations
    confidence: high
    source: *graphql
  - id: mutation_rate
    by_plan: {standard: 10, advanced: 20, plus: 100, enterprise: 200}
    unit: writes/s
    scope: app and shop
    kind: quota
    measure: write_rate
    breaks: excess mutations are rejected
    key: shops
    per_key: 1
    error: THROTTLED
    note: the source counts points; a mutation costs 10
    advice: Use bulk operations
    confidence: high
    source: *graphql
