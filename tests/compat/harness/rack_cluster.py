"""A local Conclave cluster in which each of three brokers has a rack of its own."""

from clusters import ConclaveCluster


class RackCluster(ConclaveCluster):
    """`racks` maps each broker's id to its rack. `grpc_bootstrap` has the addresses for Conclave's
    own clients."""

    def __init__(self, programs, directory, conclave):
        super().__init__(programs, directory, conclave)
        self._nodes = {}
        self.racks = {}
        self.grpc_bootstrap = ""

    def _create(self, *options):
        description = super()._create("--racks", 3, *options)
        self._nodes = {it["id"]: it for it in description["nodes"] if it["role"] == "broker"}
        self.racks = {broker: node["rack"] for broker, node in self._nodes.items()}
        self.grpc_bootstrap = ",".join(node["endpoint"] for node in self._nodes.values())
        return description
