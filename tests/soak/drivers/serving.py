"""The part that the drivers in Python share; see README.md."""

import json
import logging
import socketserver
import time


def serve(client_class, error_class):
    """Serves each connection with a new client, which has one method for each `op`."""
    class Handler(socketserver.StreamRequestHandler):
        disable_nagle_algorithm = True

        def handle(self):
            client = client_class()
            try:
                for line in self.rfile:
                    request = json.loads(line)
                    try:
                        response = getattr(client, request.pop("op"))(**request) or {}
                    except error_class as error:
                        response = {"error": f"{getattr(error, 'code', '')!r} {error}".lstrip("' ")}
                    self.wfile.write(json.dumps(response).encode() + b"\n")
            finally:
                client.close()

    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(message)s")
    socketserver.ThreadingTCPServer.request_queue_size = 100
    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler) as server:
        print(server.server_address[1], flush=True)
        server.serve_forever()


def do_job(offset, count):
    """Returns the fields of the attempt that do not depend on the library."""
    begin = time.monotonic_ns()
    time.sleep(4 if offset % 200 == 3 else 0.005)
    outcome = {0: "reject", 1: "release", 2: "release" if count == 1 else "accept"}.get(offset % 20, "accept")
    return {"count": count, "outcome": outcome, "begin": begin, "end": time.monotonic_ns()}


def describe_record(partition, offset, key, value):
    return {"partition": partition, "offset": offset, "key": key.decode(),
            "value": None if value is None else value.decode()}
