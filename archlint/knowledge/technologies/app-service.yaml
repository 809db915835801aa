slug: app-service
name: Azure App Service
kinds: [runtime]
machines: rented
aliases: [azure-app-service, azure-web-apps, azure-web-app]
resources: [azurerm_app_service, azurerm_linux_web_app, azurerm_windows_web_app]

x-sources:
  faq: &faq {title: "Azure App Service: Application performance FAQs", url: "https://learn.microsoft.com/troubleshoot/azure/app-service/web-apps-performance-faqs", year: 2024}

limits:
  - id: request_timeout
    value: 230
    unit: s
    scope: request that sends no data
    kind: hard
    measure: request_time
    breaks: the load balancer terminates the request while the app keeps processing it
    key: stream
    lifted_by: "true"
    confidence: medium
    source: *faq
