"""The importers: one module or package per format, which adds its files' facts to a draft.

Rules for all formats:

- A draft only sets `none` if the format could have declared the thing. Diagrams, catalogues and traces can't show that
  something is absent.
- A datastore's settings come from its arguments, variables, configuration file or resource. The rest keep their
  defaults. A custom image takes its version from the Dockerfile or values in its folder. A job that dumps a database
  counts as its backup.
- Options in variables that containers share (`envFrom`, `env_file`) are unknown.
- A route repeats a write if it matches POST or PATCH and retries requests that the server may have handled. A route
  that names no method gets a question. ingress-nginx repeats writes with `non_idempotent` in `proxy-next-upstream`, or
  `retry-non-idempotent` in its ConfigMap. Traefik does so with a middleware that has a 5xx `status` and
  `retryNonIdempotentMethod`.
"""
