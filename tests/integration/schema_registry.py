"""A small schema registry with Confluent's REST API, for tests. It checks no schema, so that tests
can register hostile ones."""

import base64
import contextlib
import http.server
import json
import ssl
import threading
import urllib.parse
import uuid


class _Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self._answer(None)

    def do_POST(self):
        self._answer(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))

    def _answer(self, posted):
        registry = self.server.registry
        path = [urllib.parse.unquote(part) for part in self.path.split("?")[0].split("/")[1:]]
        if registry.authorization not in (None, self.headers["Authorization"]):
            status, answer = 401, {"error_code": 401, "message": "Unauthorized"}
        elif found := registry.find(path, posted):
            status, answer = 200, found
        else:
            status, answer = 404, {"error_code": 40403, "message": "Schema not found"}
        body = json.dumps(answer).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *arguments):
        pass


class SchemaRegistry(contextlib.AbstractContextManager):
    """`login` is "USER:PASSWORD". `tls_dir` has tls.crt and tls.key for the address 127.0.0.1."""

    def __init__(self, login=None, tls_dir=None):
        self.authorization = login and "Basic " + base64.b64encode(login.encode()).decode()
        self._entries = []
        self._server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), _Handler)
        self._server.registry = self
        if tls_dir:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(f"{tls_dir}/tls.crt", f"{tls_dir}/tls.key")
            self._server.socket = context.wrap_socket(self._server.socket, server_side=True)
        self.url = f"{'https' if tls_dir else 'http'}://127.0.0.1:{self._server.server_port}"
        threading.Thread(target=self._server.serve_forever, daemon=True).start()

    def __exit__(self, *exception):
        self._server.shutdown()
        self._server.server_close()

    def register(self, subject, schema):
        """`schema` has the members schema, schemaType and references. Returns it with its id."""
        versions = [it for it in self._entries if it["subject"] == subject]
        for entry in versions:
            if entry["schema"] == schema["schema"]:
                return entry
        entry = {**schema, "subject": subject, "version": len(versions) + 1,
                 "id": len(self._entries) + 1, "guid": str(uuid.uuid4())}
        if entry.get("schemaType") == "AVRO":
            del entry["schemaType"]
        self._entries.append(entry)
        return entry

    def prefix(self, text, schema_type="AVRO"):
        """Registers a schema, and returns the bytes with which its records begin."""
        entry = self.register("test", {"schema": text, "schemaType": schema_type})
        return b"\0" + entry["id"].to_bytes(4, "big")

    def find(self, path, posted):
        """Returns the answer to a request, or None."""
        match path:
            case ["subjects", subject, *_] if posted:
                return self.register(subject, posted)
            case ["subjects", subject, "versions", version]:
                wanted = {"subject": subject, "version": version}
            case ["schemas", "ids" | "guids" as kind, name]:
                wanted = {kind[:-1]: name}
            case _:
                return None
        return next((entry for entry in self._entries
                     if all(str(entry[name]) == value for name, value in wanted.items())), None)
