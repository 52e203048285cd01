"""Tests who can use the web console, and for what."""

import http.server
import json
import os
import threading

from console_harness import Api, BrowserTest, Console, encoded
import test_main
from conclave_cluster import CONCLAVE, Cluster, run
from oidc_provider import Provider
from waiting import wait_until

ACL = {"resourceType": "RESOURCE_TYPE_TOPIC", "name": "*", "principal": "User:reader", "host": "*", "operation": "ACL_OPERATION_ALL"}
# A valid request for each method that changes the cluster.
CHANGES = {
    "CreateTopics": {"topics": [{"name": "new"}]},
    "CreatePartitions": {"topic": "open", "partitions": 5},
    "AlterConfigs": {"resource": "CONFIG_RESOURCE_TOPIC", "name": "open", "set": {"segment.ms": "1h"}},
    "AlterBrokerConfigs": {"set": {"log.level": "debug"}},
    "AlterLink": {"name": "old", "settings": {"isPaused": True}},
    "DeleteTopics": {"names": ["open"]},
    "UndeleteTopic": {"name": "open"},
    "SendRecord": {"topic": "open", "record": {"value": encoded("forged")}},
    "SetOffsets": {"group": "billing", "offsets": [{"topic": "open", "offset": 1, "leaderEpoch": -1}]},
    "DeleteGroup": {"group": "billing"},
    "AbortTransaction": {"transactionalId": "import"},
    "AlterBalance": {"isPaused": True},
    "SetPassword": {"user": "admin", "password": "long enough"},
    "AlterUsers": {"changes": [{"name": "admin", "removeAll": True}]},
    "AlterRoles": {"changes": [{"user": "admin", "role": "guest"}]},
    "CreateAcls": {"acls": [ACL]},
    "DeleteAcls": {"filters": [{}]},
}


def read_request(topic):
    return {"topic": topic, "ranges": [{"end": 1}], "maxRecords": 1, "maxFieldBytes": 100, "maxFetchBytes": 1000}


class ProtectionTest(BrowserTest):

    @classmethod
    def setUpClass(cls):
        cls.start(Cluster(controllers=1, brokers=1, secure=True), "--ignore-certificate-errors",
                  "--host-resolver-rules=MAP evil.example 127.0.0.1")
        for topic in ("open", "secret"):
            cls.cluster.must("topic", "create", topic)
            cls.cluster.must("produce", topic, stdin=f"the {topic} record")
        cls.cluster.must("offsets", "set", "billing", "open", "--to", "beginning")
        cls.cluster.add_user("reader", "--operation", "read", "--topic", "open")
        cls.passwords = {"admin": cls.password_in(cls.cluster.description["client_config_file"].replace("client.toml", "admin.password")),
                         "reader": cls.password_in(os.path.join(cls.cluster.dir, "reader.password"))}

    @staticmethod
    def password_in(path):
        with open(path, encoding="utf-8") as file:
            return file.read().strip()

    def api_of(self, user, console=None):
        api = Api((console or self.console).url)
        api.log_in(user, self.passwords[user])
        return api

    def state(self):
        return [self.cluster.must(*command) for command in (["topic", "describe", "open"], ["topic", "list"], ["group", "list"], ["user", "list"], ["acl", "list"])]

    def test_without_a_login_there_is_no_data(self):
        api = Api(self.console.url)
        for method in ("GetPlacement", "GetHealth", "ReadRecords", "Unknown", *CHANGES):
            self.assertEqual(api.call(method)[0], 401, method)
        self.assertEqual(api.call("GetSession")[1]["bootstrap"], "")
        for login, status in [({"user": "admin", "password": "wrong"}, 401), ({"token": "a.b.c"}, 401), ({"user": "admin"}, 400),
                              ({"user": "admin", "token": "x"}, 400), ({}, 400)]:
            self.assertEqual(api.call("LogIn", login)[0], status, login)

    def test_a_session_needs_its_cookie_and_its_proof(self):
        api = self.api_of("admin")
        self.assertEqual(api.call("GetHealth")[0], 200)
        self.assertEqual(api.call("GetHealth", headers={"Conclave-Proof": ""})[0], 401)
        self.assertEqual(api.call("GetHealth", headers={"Cookie": ""})[0], 401)
        api.call("LogOut")
        self.assertEqual(api.call("GetHealth")[0], 401)

    def test_a_user_has_exactly_their_own_permissions(self):
        admin, reader = self.api_of("admin"), self.api_of("reader")
        before = self.state()
        for method, request in CHANGES.items():
            self.assertIn("AUTHORIZATION_FAILED", json.dumps(reader.call(method, request)), method)
        self.assertEqual(self.state(), before)
        for method in ("GetHealth", "GetBrokerStates", "GetBalance", "DescribeQuorum", "DescribeUsers", "DescribeAcls"):
            self.assertEqual((admin.call(method)[0], reader.call(method)[0]), (200, 403), method)
        for method, hidden in [("GetPlacement", "secret"), ("GetTopicUsage", "secret"), ("DescribeTopics", "secret"), ("ListGroups", "billing")]:
            self.assertIn(hidden, json.dumps(admin.call(method)), method)
            self.assertNotIn(hidden, json.dumps(reader.call(method)), method)
        self.assertEqual(reader.call("DescribeGroup", {"group": "billing"})[0], 403)
        self.assertIn(encoded("the open record"), json.dumps(reader.call("ReadRecords", read_request("open"))))
        [result] = reader.call("ReadRecords", read_request("secret"))[1]["ranges"]
        self.assertEqual((result["error"]["code"], result["records"]), ("TOPIC_AUTHORIZATION_FAILED", []))

    def test_a_session_gains_no_permission_if_the_nodes_become_insecure(self):
        cluster = Cluster(controllers=1, brokers=1, secure=True)
        self.addCleanup(cluster.close)
        cluster.must("topic", "create", "open")
        cluster.must("user", "add", "nobody", stdin="password")
        console = Console(cluster)
        self.addCleanup(console.close)
        api = Api(console.url)
        api.log_in("nobody", "password")
        for node in ("controller-1", "broker-1"):
            cluster.kill(node, signal="TERM")
            cluster.configure(node, "tls.dir", "security.insecure = true\ntls.dir")
            cluster.restart(node)
        wait_until(lambda: api.call("GetHealth")[0] in (200, 403), "the console reaches the nodes again")
        for method, request in {**CHANGES, "ReadRecords": read_request("open"), "DescribeUsers": {}}.items():
            self.assertIn("AUTHORIZATION_FAILED", json.dumps(api.call(method, request)), method)

    def test_the_metrics_need_the_permission_to_describe_the_cluster(self):
        console = Console(self.cluster)
        self.addCleanup(console.close)
        self.api_of("reader", console).call("GetHealth")

        def scrape(user, password):
            # Prometheus may use an address that is none of the console's names.
            headers = {"Host": "10.0.0.1:7500", "Authorization": "Basic " + encoded(f"{user}:{password}")}
            return Api(console.url).request("GET", "/metrics", headers=headers)

        refusals = [Api(console.url).request("GET", "/metrics"), scrape("admin", "wrong"), scrape("reader", self.passwords["reader"])]
        self.assertEqual([(each.status, b"conclave_console" in each.body) for each in refusals], [(401, False), (401, False), (403, False)])
        self.assertIn("Basic", refusals[0].headers["WWW-Authenticate"])
        lines = scrape("admin", self.passwords["admin"]).body.decode().splitlines()
        for line in ("sessions 1", "failed_logins_total 1", 'request_errors_total{method="GetHealth",code="CLUSTER_AUTHORIZATION_FAILED"} 1'):
            self.assertIn("conclave_console_" + line, lines)

    def test_the_page_works_for_a_user_with_few_permissions(self):
        self.visit("/topics/open")
        self.page.log_in("reader", "wrong")
        self.page.find("[role=alert]")
        self.page.screenshot("login")
        self.page.log_in("reader", self.passwords["reader"])
        self.page.expect("the open record")
        self.assertEqual(self.page.run("return document.cookie"), "")
        self.page.click("Send record")
        self.page.click("Send")
        self.page.expect("You lack a permission")
        self.page.click("Cancel")
        self.page.click("Overview")
        self.page.expect("need the permission Describe on the cluster", "Broker 1")
        self.page.screenshot("few-permissions")
        self.assertNotIn("does not answer", self.page.text())
        self.page.click("Log out reader")
        self.page.expect("Log in to Conclave")

    def test_a_new_password_ends_the_sessions_of_the_user(self):
        self.cluster.must("user", "add", "temporary", stdin="the first one")
        api = Api(self.console.url)
        api.log_in("temporary", "the first one")
        self.visit("/users")
        self.page.log_in("admin", self.passwords["admin"])
        self.page.click("Change the password of temporary")
        for label in ("Password", "Repeat the password"):
            self.page.fill(label, "the second one")
        self.page.confirm("Change password")
        self.page.screenshot("users-full")
        wait_until(lambda: api.call("GetPlacement")[0] == 401, "the session has ended")
        self.page.click("Log out admin")
        self.page.log_in("temporary", "the second one")
        self.page.expect("Log out temporary")
        self.cluster.must("user", "remove", "temporary")
        self.page.expect("Log in to Conclave")

    def test_a_login_with_a_token_works_unless_it_has_expired(self):
        provider = Provider(os.path.join(self.cluster.dir, "provider.key"))
        keys = os.path.join(self.cluster.dir, "keys.json")
        with open(keys, "w", encoding="utf-8") as file:
            file.write(provider.key_set())
        self.cluster.kill("broker-1", signal="TERM")
        self.cluster.configure("broker-1", "tls.dir", f'oidc.issuer = "https://id.example"\noidc.audience = "conclave"\n'
                               f'oidc.keys.file = "{keys}"\ntls.dir')
        self.cluster.restart("broker-1")
        self.visit("/topics/open")
        self.page.click("Use a token")
        self.page.fill("OIDC token", provider.token(3600, user="reader"))
        self.page.click("Log in")
        self.page.expect("the open record")
        self.page.click("Log out ")
        self.page.expect("Log in to Conclave")
        self.assertEqual(Api(self.console.url).call("LogIn", {"token": provider.token(-3600)})[0], 401)

    def test_a_read_only_console_changes_nothing(self):
        console = Console(self.cluster, "--read-only")
        self.addCleanup(console.close)
        admin = self.api_of("admin", console)
        for method, request in CHANGES.items():
            status, error = admin.call(method, request)
            self.assertEqual(status, 403, method)
            self.assertIn("--read-only", error["message"])
        self.page.open(console.url + "/topics/open")
        self.page.log_in("admin", self.passwords["admin"])
        self.page.expect("the open record", "Read-only")
        self.assertEqual(self.page.texts(".view-header button"), [])

    def test_other_origins_and_host_names_are_refused(self):
        admin = self.api_of("admin")
        for headers in ({"Origin": "http://evil.example"}, {"Origin": "null"}, {"Host": "evil.example"}, {"Content-Type": "text/plain"}):
            self.assertEqual(admin.call("DeleteTopics", {"names": ["open"]}, headers)[0], 403, headers)
        self.assertEqual(admin.request("GET", "/", headers={"Host": "evil.example"}).status, 403)
        self.assertEqual(admin.request("GET", "/api/GetHealth").status, 403)
        self.assertEqual(admin.request("OPTIONS", "/api/GetHealth").status, 405)
        self.assertIn("frame-ancestors 'none'", admin.request("GET", "/").headers["Content-Security-Policy"])
        self.assertIn("open", self.cluster.topics())

    def test_another_site_cannot_use_a_console_without_logins(self):
        cluster = Cluster(controllers=1, brokers=1)
        self.addCleanup(cluster.close)
        console = Console(cluster)
        self.addCleanup(console.close)
        site = http.server.ThreadingHTTPServer(("127.0.0.1", 0), http.server.BaseHTTPRequestHandler)
        threading.Thread(target=site.serve_forever, daemon=True).start()
        self.addCleanup(site.server_close)
        self.addCleanup(site.shutdown)
        self.page.open(f"http://evil.example:{site.server_port}/")
        outcomes = self.page.driver.execute_async_script("""
            const [url, body, done] = arguments;
            const post = (mode) => fetch(url, {method: "POST", mode, body, headers: {"Content-Type": "application/json"}});
            Promise.allSettled([post("cors"), post("no-cors")]).then((all) => done(all.map((each) => each.status)));
            """, console.url + "/api/CreateTopics", json.dumps(CHANGES["CreateTopics"]))
        self.assertEqual(outcomes[0], "rejected")
        self.assertEqual(cluster.topics(), {})
        self.assertEqual([Api(console.url).request("GET", "/metrics", headers=headers).status for headers in ({}, {"Host": "evil.example"})], [200, 403])
        self.page.errors()

    def test_with_tls_the_names_of_the_certificate_work(self):
        directory = os.path.join(self.cluster.dir, "console-tls")
        authority = os.path.join(self.cluster.dir, "security", "authority")
        made = run(CONCLAVE, "cert", "server", directory, "--authority", authority, "--host", self.cluster.host, "--host", "console.example")
        self.assertEqual(made.returncode, 0, made.stderr)
        console = Console(self.cluster, "--tls-dir", directory, "--host-name", "Alias.example")
        self.addCleanup(console.close)
        api = Api(console.url, self.cluster.description["ca_file"])
        self.assertIn("; Secure", api.log_in("admin", self.passwords["admin"]).headers["Set-Cookie"])
        statuses = [api.request("GET", "/", headers={"Host": host}).status for host in ("console.example", "alias.example:8443", "other.example")]
        self.assertEqual(statuses, [200, 200, 403])
        metrics = api.request("GET", "/metrics", headers={"Authorization": "Basic " + encoded("admin:" + self.passwords["admin"])})
        self.assertIn(f'conclave_tls_certificate_expiry_timestamp_seconds{{file="{directory}/tls.crt"}}', metrics.body.decode())
        self.assertEqual(Api(console.url).request("GET", "/").status, 400)
        self.page.open(console.url)
        self.page.log_in("admin", self.passwords["admin"])
        self.page.expect("The cluster is healthy.")

    def test_beyond_loopback_it_needs_tls_and_logins(self):
        listen = ["--bootstrap", self.cluster.bootstrap, "console", "--listen", "192.0.2.1:0"]
        for arguments, text in [(["--client-config", self.cluster.description["client_config_file"], *listen], "needs TLS"),
                                ([*listen, "--tls-dir", self.cluster.dir], "must log in")]:
            result = run(CONCLAVE, *arguments)
            self.assertEqual(result.returncode, 1)
            self.assertIn(text, result.stderr)

    def test_bad_requests_get_errors(self):
        admin = self.api_of("admin")
        for body in (b"", b"{", b"[]", b"\xff", b'{"unknown": 1}', b'{"topic":' * 5000, b'{"ranges": [{"end": 1e99}]}', b"{}"):
            for method in ("ReadRecords", "ListResetOffsets"):
                self.assertEqual(admin.request("POST", "/api/" + method, body).status, 400, body[:30])
        for depth, problem in ((100_000, b"does not describe a reset"), (1_000_000, b"too many items")):
            body = '{"target": {}, "partitions": ' + "[" * depth + "]" * depth + "}"
            self.assertIn(problem, admin.request("POST", "/api/ListResetOffsets", body).body)
        self.assertEqual(admin.call("ReadRecords", {**read_request("open"), "maxFetchBytes": 2**31 - 1})[0], 400)
        self.assertIn("too many items", admin.call("CreateTopics", {"topics": [{}] * 100_000})[1]["message"])
        self.assertEqual(admin.call("Unknown")[0], 404)
        self.assertEqual(admin.call("GetHealth")[0], 200)


if __name__ == "__main__":
    test_main.main(__name__)
