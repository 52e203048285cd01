"""A local cluster of Conclave with TLS, logins and ACLs."""

import ssl
import uuid
from pathlib import Path

import topics
from clusters import ConclaveCluster
from loopback import new_addresses
from oidc_provider import Provider


class SecuredCluster(ConclaveCluster):
    """The cluster of 'conclave cluster start --secure', whose brokers also accept tokens.

    `nodes` has the description of each node by its name. `admin_properties` is a file with the
    login of the user admin for Kafka's Java tools. Each broker has a second Kafka listener with
    SASL_PLAINTEXT. After start(), the methods are thread-safe."""

    def __init__(self, programs, directory, conclave):
        super().__init__(programs, directory, conclave)
        self._provider = Provider(directory / "provider.key")
        self.nodes = {}
        self.ca_file = None
        self.authority = None
        self.admin_properties = None
        self.sasl_plaintext_bootstrap = None
        self._free_addresses = new_addresses()

    def _create(self, *options):
        it = super()._create("--secure", *options)
        self.nodes = {node["name"]: node for node in it["nodes"]}
        self.client_config = it["client_config_file"]
        self.ca_file = it["ca_file"]
        self.authority = it["authority_dir"]
        self.admin_properties = it["kafka_properties_file"]
        admin = self.certificate("harness", "--admin")
        self.tls = ssl.create_default_context(cafile=self.ca_file)
        self.tls.load_cert_chain(admin / "tls.crt", admin / "tls.key")
        return it

    def start(self, brokers, settings):
        if "oidc.issuer" not in settings:
            keys = self._directory / "provider.json"
            keys.write_text(self._provider.key_set(), encoding="ascii")
            settings = {"oidc.issuer": "https://id.example", "oidc.keys.file": str(keys), **settings}
        super().start(brokers, {"oidc.audience": "conclave", **settings})

    def _configure(self, broker, settings):
        self.sasl_plaintext_bootstrap = next(self._free_addresses)
        super()._configure(broker, {"listeners": f"plain=kafka://{self.sasl_plaintext_bootstrap}",
                                    "sasl.plaintext.listeners": "plain", **settings})

    def wait_for_changes(self):
        """Waits until all brokers know the present users, ACLs and quotas."""
        # Brokers apply metadata in order, so they learn of this topic after the earlier changes.
        topics.create(self, f"marker-{uuid.uuid4()}")

    def add_user(self, user):
        """Creates a user without permissions, and returns its password."""
        password = str(uuid.uuid4())
        self.must("user", "add", user, stdin=password)
        return password

    def certificate(self, user, *options):
        """Returns a new directory with ca.crt, and with the user's tls.crt and tls.key."""
        directory = self._directory / f"{user}.tls"
        self.must("cert", "client", directory, "--user", user, *options, "--authority", self.authority)
        return directory

    def token(self, user):
        """Returns a token of the user that lasts for an hour."""
        return self._provider.token(3600, user)

    def librdkafka_admin(self):
        """Returns the settings with which librdkafka logs in as admin."""
        lines = Path(self._description["kcat_config_file"]).read_text(encoding="utf-8").splitlines()
        return dict(line.split("=", 1) for line in lines if not line.startswith("#"))
