x-owner: platform
rules:
  - code: ACM101
    name: critical-service-in-few-zones
    severity: error
    select: Service
    where: service.tier == "critical"
    condition: size(zones) >= options.least
    message: "{{ service.name }} is critical and runs in {{ size(zones) }} zones"
    field: zones
    remedy: Spread the replicas over more zones.
    summary: A critical service runs in too few zones.
    default: true
    options: {least: 2}
    documentation:
      what_it_finds: a critical service in fewer zones than `least`.
      why_it_matters: the loss of one zone stops it.
      at_3_am: the service is down with its zone.
      how_to_fix: use more zones.
      when_it_is_wrong: another region serves its users.
      sources: House rules, 2026.
      risky: |
        archlint: 1
        system: {name: shop}
        services: {web: {tier: critical, zones: [a]}}
      safe: |
        archlint: 1
        system: {name: shop}
        services: {web: {tier: critical, zones: [a, b]}}
    x-ticket: none
