"""Tests the credentials file and the errors of denials, without a cluster."""

import os
import pathlib
import pickle
import tempfile
import unittest
from unittest import mock

import installed_package  # noqa: F401
import test_main

from conclave import (AuthenticationError, AuthorizationError, ClientConfig, ConclaveError,
                      ErrorCode, Producer)
from conclave._base.credentials import Credentials


class ConfigTest(unittest.TestCase):
    def setUp(self):
        self.dir = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def write(self, name, text):
        path = self.dir / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(text)
        path.chmod(0o600)
        return path

    def test_relative_paths_start_at_the_file(self):
        config = ClientConfig.load(self.write("a/client.toml", """
            bootstrap = ["a:1", "b:2"]
            ca.file = "/etc/ca.crt"
            user = "alice"
            "password.file" = "secret"
            client.id = "billing" """))
        self.assertEqual(config, ClientConfig(
            bootstrap="a:1,b:2", ca_file="/etc/ca.crt", user="alice",
            password_file=self.dir / "a/secret", client_id="billing"))
        self.assertTrue(config.uses_tls)

    def test_mistakes_are_explained_without_secrets(self):
        for text, advice in {
                "password = 'hunter2'": "password.file", "token = 'hunter2'": "token.file",
                "cafile = 'x'": "ca.file", "user = 'a'": "set both", "key.file = 'k'": "set both",
                "user = 'a'\npassword.file = 'p'\ntoken.file = 't'": "one login",
                "tls = false\ntoken.file = 't'": "need TLS", "ca.file = 1": "ca.file",
                "client.id = 'caf\u00e9'": "ASCII", "tls = ": "wrong.toml"}.items():
            with self.assertRaisesRegex(ConclaveError, f"INVALID_CONFIG.*{advice}") as raised:
                ClientConfig.load(self.write("wrong.toml", text))
            self.assertNotIn("hunter2", str(raised.exception))
        self.assertNotIn("hunter2", repr(ClientConfig(user="a", password="hunter2")))

    def test_the_variable_wins_over_the_file_of_the_user(self):
        self.enterContext(mock.patch.dict(os.environ, XDG_CONFIG_HOME=str(self.dir)))
        self.assertEqual(ClientConfig.load(), ClientConfig())
        with self.assertRaisesRegex(ValueError, "address"):
            Producer()
        self.write("conclave/client.toml", "bootstrap = 'a:1'")
        Producer().close()
        os.environ["CONCLAVE_CLIENT_CONFIG"] = str(self.write("named.toml", "client.id = 'n'"))
        self.assertEqual(ClientConfig.load(), ClientConfig(client_id="n"))

    def test_the_header_follows_the_file_and_keeps_the_last_good_secret(self):
        credentials = Credentials(ClientConfig(token_file=self.write("token", "old\n")))
        self.assertIsNotNone(credentials.certificates())
        self.write("token", "new")
        self.assertEqual(credentials.headers(), (("authorization", "Bearer new"),))
        self.write("token", "")
        with self.assertLogs("conclave", "WARNING"):
            self.assertEqual(credentials.headers(), (("authorization", "Bearer new"),))

    def test_bad_files_are_found_at_once(self):
        for config in (ClientConfig(ca_file=self.write("ca.crt", "no PEM")),
                       ClientConfig(token="Bearer x"), ClientConfig(token_file="/no/such/file")):
            with self.assertRaisesRegex(ConclaveError, "INVALID_CONFIG"):
                Producer("a:1", config=config)

    def test_a_secret_that_others_can_read_causes_a_warning(self):
        self.write("token", "t").chmod(0o644)
        with self.assertLogs("conclave", "WARNING") as logs:
            Credentials(ClientConfig(token_file=self.dir / "token"))
        self.assertIn("chmod 600", logs.output[0])

    def test_the_code_decides_the_class_of_an_error(self):
        for code, kind in {ErrorCode.AUTHENTICATION_FAILED: AuthenticationError,
                           ErrorCode.GROUP_AUTHORIZATION_FAILED: AuthorizationError,
                           ErrorCode.LOGIN_EXPIRED: ConclaveError}.items():
            error = pickle.loads(pickle.dumps(ConclaveError(code, "why")))
            self.assertEqual((type(error), str(error)), (kind, f"{code.name}: why"))


if __name__ == "__main__":
    test_main.main(__name__)
