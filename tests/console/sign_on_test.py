"""Checks single sign-on with a small provider. The judge sign-on of tests/compat uses a real one."""

import glob
import json
import os
from pathlib import Path

from console_harness import Api, BrowserTest

import test_main
from conclave_cluster import Cluster
from oidc_provider import Issuer, Provider
from waiting import wait_until


class SignOnTest(BrowserTest):
    @classmethod
    def setUpClass(cls):
        cluster = Cluster(controllers=1, brokers=1, secure=True)
        issuer = Issuer(cluster.host, Provider(os.path.join(cluster.dir, "provider.key")))
        cls.addClassCleanup(issuer.close)
        cls.start(cluster, console_options=["--oidc-issuer", issuer.url, "--oidc-client-id", "conclave",
                                            "--oidc-use-id-token", "--trusted-proxy", "127.0.0.1"])
        cluster.kill("broker-1", signal="TERM")
        cluster.configure("broker-1", "tls.dir", f'oidc.issuer = "{issuer.url}"\noidc.audience = "conclave"\ntls.dir')
        cluster.restart("broker-1")
        cluster.must("acl", "add", "--user", "ada", "--admin")

    def test_the_user_returns_to_the_view_and_a_foreign_answer_is_refused(self):
        self.visit("/oidc/callback?state=foreign&code=foreign")
        self.page.expect("did not begin in this tab")
        self.page.screenshot("sign-on")
        self.visit("/acls?filter=ada")
        self.page.click("Log in with single sign-on")
        self.page.expect_row("User:ada", "The cluster")
        self.assertEqual(self.page.driver.current_url, self.console.url + "/acls?filter=ada")
        self.page.click("Log out ada")
        self.page.expect("Log in to Conclave")

    def test_failed_sign_ons_are_limited_for_each_address(self):
        api = Api(self.console.url)

        def fail(address):
            return str(api.call("FinishSignOn", {"state": "forged", "code": "forged"}, {"X-Forwarded-For": address}))
        wait_until(lambda: "too many logins" in fail("192.0.2.1"), "the address has reached its limit")
        self.assertIn("did not begin in this tab", fail("192.0.2.2"))

    def test_the_controller_logs_the_present_address_of_the_browser(self):
        self.cluster.must("user", "add", "ada", stdin="correct horse")
        api = Api(self.console.url)
        wait_until(lambda: api.call("LogIn", {"user": "ada", "password": "correct horse"})[0] == 200, "ada exists")
        api.log_in("ada", "correct horse")
        self.assertEqual(api.call("AlterRoles", {}, {"X-Forwarded-For": "192.0.2.66, 192.0.2.7"})[0], 200)
        log, = glob.glob(f"{self.cluster.dir}/controller-1/**/audit.jsonl", recursive=True)
        lines = wait_until(lambda: [line for line in Path(log).read_text("utf-8").split("\n")[:-1] if "AlterRoles" in line],
                           "the audit log has the change")
        self.assertEqual(json.loads(lines[0])["forwarded_for"], "192.0.2.7")
        self.assertRegex(json.loads(lines[0])["address"], r"^127\.")


if __name__ == "__main__":
    test_main.main(__name__)
