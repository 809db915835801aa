slug: sagemaker
name: Amazon SageMaker AI
kinds: [external, service]
machines: rented
node_can_be_stopped: false
aliases: [amazon-sagemaker, aws-sagemaker, sagemaker-endpoint]

x-sources:
  code: &code {title: "Amazon SageMaker developer guide: Use your own inference code", url: "https://docs.aws.amazon.com/sagemaker/latest/dg/your-algorithms-inference-code.html", year: 2023}

limits:
  - id: invocation_time
    value: 60
    unit: s
    scope: request to a real-time endpoint
    kind: hard
    measure: request_time
    breaks: the invocation fails
    key: stream
    lifted_by: "true"
    advice: "Use asynchronous inference, or stream the response (`settings: {stream: true}`)"
    confidence: medium
    source: *code
