"""Converts a Serverless Framework service to a CloudFormation template.

It reads functions, events, roles, `resources`, and serverless-step-functions state machines. It resolves `${self:}`,
`${param:}`, `${sls:stage}`, `${opt:stage}`, `${file()}` for YAML or JSON, and `${cf:}` if the other stack is a service
in the repository. `${env:STAGE}` is the stage. Any other variable uses its fallback, or is unknown.
"""
