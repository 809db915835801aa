"""The one model of capacity: what survives a loss, how full each resource is, and how fast a backlog drains.

- `survivors.py` counts the instances that a scenario leaves.
- `resources.py` lists a component's `Usage` records: its pools and workers, and those from `capacities.py`,
  `consumers.py` and `connections.py`. `after_loss` applies a scenario to one of them.
- `shared_replicas.py` adds up the requests and messages of one service.
- `below_peak.py` finds the lower loads at which a loss hurts an autoscaled service more than at peak.
- `node_pools.py` compares the requests of workloads with the nodes that host them.
- `drain.py` adds the limits of everything that a consumer calls.

All of it is local arithmetic. A cascade calls it with shifted load, but it never solves a cascade. The load solver
keeps its own cap on consumers (`most_handled`), because spare capacity depends on the solved load.
"""
