"""Imports applications that one small file deploys: Kamal, Cloud Foundry, Fly.io and Procfiles.

- Kamal: each role and accessory is a component with one replica per host. Roles behind the proxy are entries. Each role
  depends on the accessories that hold data.
- Cloud Foundry: each process is a service. A public route is an entry, and a route in another application's `env` is a
  call. A bound service's kind is inferred from its name, so `shop-postgres` is a database. An unrecognised name gets a
  note.
- Fly.io: each process group is a service. `NAME.internal` and `NAME.flycast` in `env` are calls.
- Procfile: each process is a service, and `web` is an entry. `release`, local datastores and development servers are
  skipped. If other files deploy only the web server, the Procfile adds the workers.
"""
