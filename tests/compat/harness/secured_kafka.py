"""A local cluster of Kafka with TLS, logins and ACLs."""

from clusters import KafkaCluster

_SECURITY = "org.apache.kafka.common.security"
_MODULES = {"PLAIN": f"{_SECURITY}.plain.PlainLoginModule",
            "SCRAM-SHA-256": f"{_SECURITY}.scram.ScramLoginModule",
            "SCRAM-SHA-512": f"{_SECURITY}.scram.ScramLoginModule"}
_STORE_PASSWORD = "store-secret"
_USERS = ("admin", "link")


def password_of(user):
    return f"{user}-secret"


class SecuredKafka(KafkaCluster):
    """Each broker has a listener for each security protocol; see `addresses`. The one in `brokers`
    has no login, and allows everything. So do the user admin and the certificate of the listener
    SSL. The user link has no permissions. Both users can log in with each mechanism."""

    def start(self, brokers, settings):
        self._create_stores()
        plain_users = " ".join(f'user_{it}="{password_of(it)}"' for it in _USERS)
        logins = {f"listener.name.{listener}.{mechanism.lower()}.sasl.jaas.config":
                  f"{module} required {plain_users if mechanism == 'PLAIN' else ''};"
                  for listener in ("sasl_ssl", "sasl_plaintext")
                  for mechanism, module in _MODULES.items()}
        super().start(brokers, {
            **self._store("keystore", "JKS"), **self._store("truststore", "JKS"), **logins,
            "listener.name.ssl.ssl.client.auth": "required",
            "sasl.enabled.mechanisms": ",".join(_MODULES),
            "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users": "User:ANONYMOUS;User:admin;User:CN=kafka", **settings})

    def _protocols(self, settings):
        return ["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"]

    def _format_options(self):
        return [f"--add-scram=SCRAM-SHA-{bits}=[name={user},password={password_of(user)}]"
                for user in _USERS for bits in (256, 512)]

    def _create_stores(self):
        def keytool(*arguments):
            self._programs.output(["keytool", "-noprompt", *arguments, "-storepass", _STORE_PASSWORD],
                                  cwd=self._directory)

        keytool("-genkeypair", "-keystore", "keystore.PKCS12", "-keyalg", "EC", "-dname", "CN=kafka",
                "-ext", f"san=ip:{self.host}")
        keytool("-importkeystore", "-srckeystore", "keystore.PKCS12", "-srcstorepass",
                _STORE_PASSWORD, "-destkeystore", "keystore.JKS", "-deststoretype", "JKS")
        keytool("-exportcert", "-keystore", "keystore.PKCS12", "-rfc", "-file", "truststore.PEM")
        for kind in ("JKS", "PKCS12"):
            keytool("-importcert", "-keystore", f"truststore.{kind}", "-storetype", kind,
                    "-file", "truststore.PEM")

    def _store(self, name, kind):
        return {f"ssl.{name}.location": f"{self._directory}/{name}.{kind}", f"ssl.{name}.type": kind,
                **({} if kind == "PEM" else {f"ssl.{name}.password": _STORE_PASSWORD})}

    def client_settings(self, protocol, mechanism="SCRAM-SHA-512", user="admin", stores="JKS"):
        """Returns the settings with which the Java client logs in."""
        settings = {"bootstrap.servers": ",".join(self.addresses[protocol].values()),
                    "security.protocol": protocol, **self._store("truststore", stores)}
        if protocol == "SSL":
            return {**settings, **self._store("keystore", stores)}
        return {**settings, "sasl.mechanism": mechanism, "sasl.jaas.config":
                f'{_MODULES[mechanism]} required username="{user}" password="{password_of(user)}";'}
