"""Calls every method of gRPC and every API of Kafka with every kind of client. The list of methods
comes from the servers, so a new one cannot be forgotten."""

import os
import ssl
import subprocess
import unittest

import grpc

import test_main
from kafka_wire import APIS, ERRORS, KafkaConnection
from manual_cluster import must
from reflection import Reflected
from tls_cluster import TlsCluster
from waiting import wait_until

NAME = "guarded"
SHARE_GROUP = "workers"
NODE_ID = 77
# The permission that Kafka documents for each API. None: a login is enough.
KAFKA_RULES = {
    ("topic", "write"): "Produce InitProducerId",
    ("topic", "read"): "Fetch DescribeProducers",
    ("topic", "describe"): "ListOffsets OffsetForLeaderEpoch Metadata DescribeTopicPartitions",
    ("topic", "create"): "CreateTopics",
    ("topic", "delete"): "DeleteTopics DeleteRecords",
    ("topic", "alter"): "CreatePartitions",
    ("topic", "describe-configs"): "DescribeConfigs",
    ("topic", "alter-configs"): "AlterConfigs IncrementalAlterConfigs",
    ("group", "read"): "JoinGroup SyncGroup Heartbeat LeaveGroup ConsumerGroupHeartbeat OffsetCommit "
                       "ShareGroupHeartbeat ShareFetch ShareAcknowledge AlterShareGroupOffsets",
    ("group", "describe"): "FindCoordinator OffsetFetch DescribeGroups ConsumerGroupDescribe ListGroups "
                           "ShareGroupDescribe DescribeShareGroupOffsets",
    ("group", "delete"): "DeleteGroups OffsetDelete DeleteShareGroupOffsets",
    ("transactional-id", "write"): "AddPartitionsToTxn AddOffsetsToTxn TxnOffsetCommit EndTxn",
    ("transactional-id", "describe"): "DescribeTransactions ListTransactions",
    ("cluster", "alter"): "ElectLeaders AlterPartitionReassignments UnregisterBroker CreateAcls "
                          "DeleteAcls AlterUserScramCredentials WriteTxnMarkers AlterReplicaLogDirs",
    ("cluster", "describe"): "DescribeLogDirs DescribeQuorum ListPartitionReassignments DescribeAcls "
                             "DescribeUserScramCredentials",
    ("cluster", "describe-configs"): "DescribeClientQuotas",
    ("cluster", "alter-configs"): "AlterClientQuotas",
    None: "DescribeCluster ListConfigResources",
}
# The permissions of the gRPC methods that have no API of their own in Kafka's protocol.
METHOD_RULES = {
    "GetBalance": ("cluster", "describe"),
    "ListDeletedTopics": ("topic", "describe"),
    "UndeleteTopic": ("cluster", "alter"),
    "AlterBalance": ("cluster", "alter"),
    "DecommissionBroker": ("cluster", "alter"),
    "DeleteStrayLog": ("cluster", "alter"),
    "SetBucket": ("cluster", "alter"),
    "VerifyBucket": ("cluster", "alter"),
    "AlterBucket": ("cluster", "alter"),
    "GetBucket": ("cluster", "describe"),
    **dict.fromkeys(["CheckLink", "CreateLink", "ReconnectLink", "AlterLink", "RepairLink", "DeleteLink",
                     "VerifyLink", "MoveLinkGroups", "PromoteLink"], ("cluster", "alter")),
    "GetLinks": ("cluster", "describe"),
    "AlterBrokerConfigs": ("cluster", "alter-configs"),
    "AlterGroupConfigs": ("group", "alter-configs"),
    "DescribeGroupConfigs": ("group", "describe-configs"),
    "DescribeSettings": ("cluster", "describe-configs"),
    "ListClients": ("cluster", "describe"),
    "InspectNode": ("cluster", "alter"),
}
BEFORE_LOGIN = {"ApiVersions", "SaslHandshake", "SaslAuthenticate"}
KAFKA_VALUES = {
    **dict.fromkeys(["name", "topic", "resource_name", "group_id", "key", "member_id", "transactional_id",
                     "v3_and_below_transactional_id"], NAME),
    **dict.fromkeys(["topic_names", "groups", "group_ids", "groups_names", "transactional_ids"], [NAME]),
    **dict.fromkeys(["resource_type_filter", "pattern_type_filter", "operation"], 1),
    "partitions": [0], "partition_indexes": [0], "acks": 1, "resource_type": 2, "value": "1",
    "resource_pattern_type": 3, "permission_type": 3, "topic_name": "__cluster_metadata",
    "principal_filter": "User:none", "entity_type": "user", "member_epoch": 1,
}
KAFKA_SPECIAL = {
    "AlterClientQuotas": {"key": "producer_byte_rate", "value": 0, "remove": True},
    "DescribeLogDirs": {"version": 3},
    "Produce": {"transactional_id": None},
    "InitProducerId": {"transactional_id": None},
    "AlterConfigs": {"name": "retention.ms"},
    "IncrementalAlterConfigs": {"name": "retention.ms"},
    "CreateTopics": {"validate_only": True},
    "DescribeTopicPartitions": {"response_partition_limit": 1},
    "ShareFetch": {"acknowledgement_batches": [], "forgotten_topics_data": []},
    "ShareAcknowledge": {"share_session_epoch": 1, "acknowledge_types": [1]},
}


def openssl(directory, *arguments):
    subprocess.run(["openssl", *map(str, arguments)], cwd=directory, check=True, capture_output=True)


def fill(message):
    """Names one topic or group in every field that can have one, and the node's own id."""
    for field in message.DESCRIPTOR.fields:
        repeated = field.label == field.LABEL_REPEATED
        if field.name in ("topic", "name", "group", "names", "topics", "groups",
                          "transactional_id") and not field.message_type:
            getattr(message, field.name).append(NAME) if repeated else setattr(message, field.name, NAME)
        elif field.name in ("partitions", "topics", "fetch", "hello", "from") and field.message_type:
            part = getattr(message, field.name)
            fill(part.add() if repeated else part)
        elif field.name in ("broker_id", "node_id"):
            setattr(message, field.name, NODE_ID)
    return message


def error_names(message):
    for field, value in message.ListFields():
        if field.name == "code":
            yield field.enum_type.values_by_number[value].name
        elif field.message_type and field.name != "configs_error":
            for part in value if field.label == field.LABEL_REPEATED else [value]:
                yield from error_names(part)


class AccessTableTest(unittest.TestCase):
    """A client is the name of a directory with its certificate, or None for no certificate."""

    @classmethod
    def setUpClass(cls):
        cls.cluster = cluster = TlsCluster(brokers=1)
        cls.addClassCleanup(cluster.close)
        cluster.start()
        cls.channels = {}
        cls.addClassCleanup(lambda: [channel.close() for channel in cls.channels.values()])
        must("cert", "authority", cls.path("other-ca"), "--cluster-id=" + cluster.cluster_id)
        must("cert", "client", cls.path("other-authority"), "--authority", cls.path("other-ca"),
             "--user", "root", "--admin")
        cls.sign("expired", -1, f"conclave://{cluster.cluster_id}/admin")
        cls.sign("other-cluster", 1, f"conclave://{cls.cluster.random_id()}/broker/{NODE_ID}")
        for role in ("broker", "controller"):
            cls.sign(role, 1, f"conclave://{cluster.cluster_id}/{role}/{NODE_ID}")
            cls.sign("other-" + role, 1, f"conclave://{cluster.cluster_id}/{role}/{NODE_ID + 1}")
        cls.add_user("nobody")
        for resource, operation in filter(None, {*KAFKA_RULES, *METHOD_RULES.values()}):
            named = ["--cluster"] if resource == "cluster" else [f"--{resource}", NAME]
            has, lacks = (f"{kind}-{resource}-{operation}" for kind in ("has", "lacks"))
            cls.add_user(lacks, ["--operation", "all", *named], ["--deny", "--operation", operation, *named])
            cls.add_user(has, ["--operation", operation, *named])
        # TxnOffsetCommit needs the group, too.
        cluster.json("acl", "add", "--user", "has-transactional-id-write", "--user", "lacks-transactional-id-write",
                     "--operation", "read", "--group", NAME)
        # So does ShareSession. The test of ShareFetch checks that permission.
        cluster.json("acl", "add", "--user", "nobody", "--user", "has-topic-read", "--user", "lacks-topic-read",
                     "--operation", "read", "--group", SHARE_GROUP)
        cls.add_user("last", ["--operation", "describe", "--cluster"])
        wait_until(lambda: cls.ask_kafka("last", "DescribeLogDirs") == {"NONE"}, "the broker has the ACLs")

    @classmethod
    def path(cls, *names):
        return os.path.join(cls.cluster.dir, *names)

    @classmethod
    def sign(cls, client, days, uri):
        """Makes a certificate of the cluster's own authority that 'conclave cert' would not make."""
        directory = cls.path(client)
        os.mkdir(directory)
        openssl(directory, "req", "-new", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                "-keyout", "tls.key", "-out", "request", "-subj", "/CN=root", "-addext", f"subjectAltName=URI:{uri}")
        openssl(directory, "x509", "-req", "-in", "request", "-copy_extensions", "copy", "-days", days,
                "-CA", cls.path("ca", "ca.crt"), "-CAkey", cls.path("ca", "ca.key"), "-out", "tls.crt")

    @classmethod
    def add_user(cls, user, *acls):
        must("cert", "client", cls.path(user), "--authority", cls.cluster.authority, "--user", user)
        for acl in acls:
            cls.cluster.json("acl", "add", "--user", user, *acl)

    # --- gRPC

    def credentials(self, client):
        def read(*names):
            with open(self.path(*names), "rb") as file:
                return file.read()
        own = [read(client, "tls.key"), read(client, "tls.crt")] if client else []
        return grpc.ssl_channel_credentials(read("ca", "ca.crt"), *own)

    def call(self, node, client, method, classes):
        """Returns gRPC's status, the names of the errors of items, and the text of the response."""
        if (node, client) not in self.channels:
            self.channels[node, client] = grpc.secure_channel(node.address, self.credentials(client),
                                                              [("grpc.enable_http_proxy", 0)])
        request, response = (classes(kind.full_name) for kind in (method.input_type, method.output_type))
        path = f"/{method.containing_service.full_name}/{method.name}"
        call = self.channels[node, client].stream_stream(path, request.SerializeToString, response.FromString)
        message = fill(request())
        if method.name == "ShareSession":
            message.open.group = message.open.member_id = SHARE_GROUP
            message.acknowledgements.add(topic_id=self.topic_id).ranges.add()
        stream = call(iter([message]), timeout=30)
        try:
            first = next(stream, response())
            return "OK", set(error_names(first)), str(first)
        except grpc.RpcError as error:
            return error.code().name, set(), error.details()
        finally:
            stream.cancel()

    def status_without_login(self, node, client, method, classes):
        """The node closes a connection that has not logged in after some time, or after some
        calls. That may happen during this call, which is then repeated on a new connection."""
        status = self.call(node, client, method, classes)[0]
        if status != "UNAVAILABLE":
            return status
        self.channels.pop((node, client)).close()
        return self.call(node, client, method, classes)[0]

    def check_method(self, node, method, classes):
        # The only option is `access`. Its tag and its length have four bytes.
        rule = classes("conclave.v1.AccessRule").FromString(method.GetOptions().SerializeToString()[4:])
        ask = lambda client: self.call(node, client, method, classes)  # noqa: E731
        if ask("admin")[0] == "UNIMPLEMENTED":
            return
        self.tried.add(method.name)
        for client in (None, "other-cluster"):
            self.assertEqual(self.status_without_login(node, client, method, classes), "UNAUTHENTICATED", client)
        for client in ("other-authority", "expired"):
            self.assertEqual(ask(client)[0], "UNAVAILABLE", client)
        if rule.callers != rule.USERS:
            roles = {rule.BROKERS: ["broker"], rule.CONTROLLERS: ["controller"],
                     rule.NODES: ["broker", "controller"]}[rule.callers]
            others = sorted({"admin", "nobody", "broker", "controller"} - set(roles))
            for client in others + ["other-" + roles[0]] * bool(rule.node_id_field):
                self.assertEqual(ask(client)[0], "PERMISSION_DENIED", client)
            for role in roles:
                self.assertNotIn(ask(role)[0], ("PERMISSION_DENIED", "UNAUTHENTICATED"))
            return
        resource, operation = (field.enum_type.values_by_number[value].name.split("_", 2)[2].lower().replace("_", "-")
                               for field, value in rule.ListFields() if field.name in ("resource", "operation"))

        def is_denied(client):
            status, errors, text = ask(client)
            if method.name in ("ListGroups", "ListTransactions", "ListDeletedTopics"):
                return NAME not in text
            if status == "PERMISSION_DENIED":
                return f"on {resource}" in text.replace("the ", "") or method.name == "InitProducerId"
            return f"{resource.upper().replace('-', '_')}_AUTHORIZATION_FAILED" in errors
        self.assertEqual((resource, operation), METHOD_RULES.get(method.name, (resource, operation)))
        self.assertEqual([is_denied(client) for client in
                          ("nobody", f"lacks-{resource}-{operation}", f"has-{resource}-{operation}")], [True, True, False])

    def create_group(self):
        """Gives the group an offset, so that lists have something to hide."""
        self.cluster.json("topic", "create", "other-" + self.cluster.random_id().lower().replace("_", "-"))
        topic = self.cluster.json("topic", "list")["topics"][-1]["name"]
        wait_until(lambda: self.ask_kafka("admin", "FindCoordinator") == {"NONE"} == self.ask_kafka(
            "admin", "OffsetCommit", name=topic, member_id="", generation_id_or_member_epoch=-1), "a group")

    def create_topic(self):
        """Returns the id of the topic, because a share session has no names."""
        self.cluster.json("topic", "create", NAME, "--if-not-exists")
        wait_until(lambda: self.ask_kafka("admin", "Metadata", version=12) == {"NONE"}, "a topic")
        return dict(self.kafka_fields("admin", "Metadata", version=12))["topic_id"]

    def create_transactional_id(self):
        wait_until(lambda: self.ask_kafka("admin", "FindCoordinator", key_type=1) == {"NONE"} == self.ask_kafka(
            "admin", "InitProducerId", transactional_id=NAME, transaction_timeout_ms=1000, producer_id=-1),
            "a transactional id")

    def test_every_method_of_grpc(self):
        self.tried, known = set(), set()
        for node in self.cluster.nodes:
            server = Reflected(node.address, self.credentials("admin"))
            self.addCleanup(server.close)
            for method in server.methods():
                known.add(method.name)
                # A reset must not take the name for a share group, which would refuse later commits.
                if method.name in ("ListGroups", "ResetShareOffsets"):
                    self.create_group()
                if method.name == "ShareSession":
                    self.topic_id = self.create_topic()
                if method.name == "ListTransactions":
                    self.create_transactional_id()
                if method.name == "ListDeletedTopics":
                    self.cluster.json("topic", "create", NAME, "--if-not-exists")
                    self.cluster.json("topic", "delete", NAME)
                with self.subTest(node=node.role, method=method.name):
                    self.check_method(node, method, server.message_class)
        self.assertEqual(self.tried, known)
        self.assertLessEqual(set(METHOD_RULES), known)
        self.assertGreater(len(known), 50)

    def test_reflection_needs_a_login_but_health_does_not(self):
        server = Reflected(self.cluster.brokers[0].address, self.credentials(None))
        self.addCleanup(server.close)
        self.assertTrue(server.is_serving())
        with self.assertRaises(grpc.RpcError) as raised:
            server.services()
        self.assertEqual(raised.exception.code(), grpc.StatusCode.UNAUTHENTICATED)

    # --- Kafka's protocol

    @classmethod
    def kafka_fields(cls, client, api, **values):
        tls = ssl.create_default_context(cafile=cls.path("ca", "ca.crt"))
        if client:
            tls.load_cert_chain(cls.path(client, "tls.crt"), cls.path(client, "tls.key"))
        with KafkaConnection(cls.cluster.brokers[0].settings["kafka.listener"], tls) as connection:
            if api == "ShareAcknowledge":
                connection.ask("ShareFetch", **KAFKA_VALUES, **KAFKA_SPECIAL["ShareFetch"])
            return connection.ask(api, **{**KAFKA_VALUES, **KAFKA_SPECIAL.get(api, {}), **values})

    @classmethod
    def ask_kafka(cls, client, api, **values):
        """Returns the names of all error codes in the response."""
        return {ERRORS[value] for name, value in cls.kafka_fields(client, api, **values) if name.endswith("error_code")}

    def is_denied_by_kafka(self, client, api, resource):
        if api == "ListGroups":
            return ("group_id", NAME.encode()) not in self.kafka_fields(client, api)
        if api == "ListTransactions":
            return ("transactional_id", NAME.encode()) not in self.kafka_fields(client, api, duration_filter=-1)
        if (api, client) == ("TxnOffsetCommit", "nobody"):
            resource = "group"
        code = "CLUSTER" if api == "InitProducerId" else resource.upper().replace("-", "_")
        return f"{code}_AUTHORIZATION_FAILED" in self.ask_kafka(client, api)

    def test_every_api_of_kafka(self):
        keys = {value for name, value in self.kafka_fields(None, "ApiVersions") if name == "api_key"}
        rules = {api: rule for rule, apis in KAFKA_RULES.items() for api in apis.split()}
        self.assertEqual({api.name for api in APIS.values() if api.key in keys}, set(rules) | BEFORE_LOGIN)
        for api, rule in rules.items():
            if api == "ListGroups":
                self.create_group()
            if api == "ListTransactions":
                self.create_transactional_id()
            with self.subTest(api=api):
                for client in (None, "other-cluster", "other-authority", "expired"):
                    self.assertRaises((ConnectionError, ssl.SSLError), self.kafka_fields, client, api)
                if rule is None:
                    self.assertNotIn(NAME.encode(), dict(self.kafka_fields("nobody", api)).values())
                    continue
                clients = ("nobody", "lacks-" + "-".join(rule), "has-" + "-".join(rule))
                self.assertEqual([self.is_denied_by_kafka(client, api, rule[0]) for client in clients], [True, True, False])


if __name__ == "__main__":
    test_main.main(__name__)
