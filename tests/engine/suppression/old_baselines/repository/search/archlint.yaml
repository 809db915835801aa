archlint: 1
from: auto
system: {name: finder, slo: 99.9%}
