"""Signs tokens with RS256, like an OpenID Connect provider."""

import base64
import json
import subprocess
import time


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

    def token(self, seconds, user="ada"):
        claims = {"iss": "https://id.example", "aud": "conclave", "sub": user,
                  "exp": time.time() + seconds}
        signed = ".".join(_encode(json.dumps(part).encode()) for part in ({"alg": "RS256"}, claims))
        return signed + "." + _encode(subprocess.check_output(
            ["openssl", "dgst", "-sha256", "-sign", self.key_file], input=signed.encode()))
