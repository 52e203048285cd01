"""Signs tokens with RS256, like an OpenID Connect provider."""

import base64
import http.server
import json
import subprocess
import threading
import time
import urllib.parse


def _encode(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


class Provider:
    """The issuer of its tokens is https://id.example, and their audience is conclave."""

    def __init__(self, key_file):
        self.key_file = key_file
        subprocess.run(["openssl", "genrsa", "-out", key_file, "2048"], check=True,
                       capture_output=True)

    def key_set(self):
        text = subprocess.check_output(
            ["openssl", "rsa", "-in", self.key_file, "-noout", "-modulus"], text=True)
        modulus = bytes.fromhex(text.split("=")[1])
        return json.dumps({"keys": [{"kty": "RSA", "e": "AQAB", "n": _encode(modulus)}]})

    def token(self, seconds, user="ada", **claims):
        claims = {"iss": "https://id.example", "aud": "conclave", "sub": user,
                  "exp": time.time() + seconds, **claims}
        signed = ".".join(_encode(json.dumps(part).encode()) for part in ({"alg": "RS256"}, claims))
        return signed + "." + _encode(subprocess.check_output(
            ["openssl", "dgst", "-sha256", "-sign", self.key_file], input=signed.encode()))


class _Handler(http.server.BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def _answer(self, status, body="", **headers):
        self.send_response(status)
        for name, value in {"Content-Length": len(body), **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body.encode())

    def do_GET(self):
        issuer = self.server
        path, _, query = self.path.partition("?")
        if issuer.is_down:
            self._answer(503)
        elif path == "/keys":
            self._answer(200, issuer.provider.key_set())
        elif path == "/auth":
            asked = dict(urllib.parse.parse_qsl(query))
            self._answer(303, Location=f"{asked['redirect_uri']}?state={asked['state']}&code={asked['nonce']}")
        else:
            self._answer(200, json.dumps({
                "issuer": issuer.url, "jwks_uri": issuer.url + "/keys",
                "authorization_endpoint": issuer.url + "/auth", "token_endpoint": issuer.url + "/token"}))

    def do_POST(self):
        form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
        self._answer(200, json.dumps({"access_token": "opaque", "id_token": self.server.token(nonce=form["code"])}))


class Issuer(http.server.ThreadingHTTPServer):
    """Publishes the key of `provider`, and logs every browser in as ada. `tls` is an SSLContext or None."""

    def __init__(self, host, provider, tls=None):
        super().__init__((host, 0), _Handler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.url = f"{'https' if tls else 'http'}://{host}:{self.server_port}"
        self.provider = provider
        self.is_down = False
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def token(self, **claims):
        return self.provider.token(3600, iss=self.url, **claims)

    def close(self):
        self.shutdown()
        self.server_close()
