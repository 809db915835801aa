slug: container-apps
name: Azure Container Apps
kinds: [runtime, service]
machines: rented
node_can_be_stopped: false
aliases: [azure-container-apps, azure-container-app, container-app]
resources: [azurerm_container_app]

x-sources:
  ingress: &ingress {title: "Azure Container Apps documentation: Ingress", url: "https://learn.microsoft.com/azure/container-apps/ingress-overview", year: 2023}

limits:
  - id: request_timeout
    value: 240
    unit: s
    scope: HTTP request
    kind: quota
    measure: request_time
    breaks: the ingress terminates the request
    advice: Respond immediately, and move the processing to a queue
    confidence: medium
    source: *ingress
