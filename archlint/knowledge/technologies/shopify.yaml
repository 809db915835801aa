slug: shopify
name: Shopify REST Admin API
kinds: [external]
machines: none
aliases: [shopify-api, shopify-admin, shopify-admin-api, shopify-rest, shopify-rest-api]
plans:
  key: plan
  names: [standard, advanced, plus, enterprise]
  aliases: {basic: standard, grow: standard, shopify-plus: plus, advanced-shopify: advanced, commerce-components: enterprise}

x-sources:
  rest: &rest {title: "Shopify documentation: REST Admin API rate limits", url: "https://shopify.dev/docs/api/admin-rest/usage/rate-limits", year: 2025}

limits:
  - id: request_rate
    by_plan: {standard: 2, advanced: 4, plus: 20, enterprise: 40}
    unit: requests/s
    scope: app and shop
    kind: quota
    measure: request_rate
    breaks: excess requests are rejected
    key: shops
    per_key: 1
    error: "429 Too Many Requests"
    advice: "Cache responses, or use bulk operations in the GraphQL API (`technology: shopify-graphql`)"
    confidence: high
    source: *rest
