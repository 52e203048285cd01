"""Connections to the nodes of the cluster."""

from __future__ import annotations

import asyncio
import ctypes
import functools
import importlib.metadata
import os
import queue
import threading
import time
from typing import Any, Callable

import grpc

from conclave._base import messages, names
from conclave._base.credentials import Credentials
from conclave._base.latch import post_to
from conclave._base.messages import Method
from conclave.errors import ConclaveError, ErrorCode

# gRPC's own resolver waits for the name server even if /etc/hosts has the name. gRPC reads this
# variable when the process creates its first channel.
os.environ.setdefault("GRPC_DNS_RESOLVER", "native")


def _library() -> str:
    """Returns the name that 'conclave client list' shows. A source tree has no version."""
    try:
        return "conclave-python/" + importlib.metadata.version("conclave-client")
    except importlib.metadata.PackageNotFoundError:
        return "conclave-python"


# The same settings as in the C++ client (common/network/grpc/grpc_options.cc).
_OPTIONS = (
    ("grpc.primary_user_agent", _library()),
    ("grpc.max_receive_message_length", 64 << 20),
    ("grpc.max_send_message_length", -1),
    # Short pauses find a restarted node quickly. The clients limit how often they retry.
    ("grpc.initial_reconnect_backoff_ms", 20),
    ("grpc.max_reconnect_backoff_ms", 500),
    # The timeout of one connection attempt.
    ("grpc.min_reconnect_backoff_ms", 2000),
    ("grpc.dns_min_time_between_resolutions_ms", 0),
    # Detects nodes that disappeared without closing the connection.
    ("grpc.keepalive_time_ms", 5000),
    ("grpc.keepalive_timeout_ms", 5000),
    ("grpc.keepalive_permit_without_calls", 1),
    ("grpc.http2.max_pings_without_data", 0),
    ("grpc.use_local_subchannel_pool", 1),
    # Connects to the nodes directly, even if http_proxy is set.
    ("grpc.enable_http_proxy", 0),
)

NO_RESPONSE = (ErrorCode.NETWORK_EXCEPTION, ErrorCode.REQUEST_TIMED_OUT)
"""The errors of requests that a node may not have answered."""

# The longest request that may block the client's thread while the interpreter exits.
_BLOCKING_TIMEOUT = 2.0

# How long a replaced connection stays open at least, so that its requests can end.
_RETIREMENT = 60.0

# Limits how often the connection to one host name is replaced.
_MIN_CHANNEL_AGE = 1.0

_DETAILS = "grpc-status-details-bin"
_NODE = "conclave-node"

_NEAREST_CODE = {
    grpc.StatusCode.DEADLINE_EXCEEDED: ErrorCode.REQUEST_TIMED_OUT,
    grpc.StatusCode.UNAVAILABLE: ErrorCode.NETWORK_EXCEPTION,
    grpc.StatusCode.CANCELLED: ErrorCode.NETWORK_EXCEPTION,
    grpc.StatusCode.INVALID_ARGUMENT: ErrorCode.INVALID_REQUEST,
    grpc.StatusCode.UNIMPLEMENTED: ErrorCode.UNSUPPORTED_VERSION,
    grpc.StatusCode.DATA_LOSS: ErrorCode.STORAGE_ERROR,
}


def error_from_message(error: Any) -> ConclaveError:
    """Converts an Error message. Its code must not be NONE."""
    try:
        code, text = ErrorCode(error.code), error.message
    except ValueError:
        code = ErrorCode.UNKNOWN_SERVER_ERROR
        text = f"(error code {error.code}, which this version does not know) {error.message}"
    hint = error.hint if error.HasField("hint") else messages.NodeHint(node_id=-1)
    return ConclaveError(code, text, leader_id=hint.node_id, leader_endpoint=hint.endpoint,
                         leader_epoch=hint.epoch if hint.HasField("epoch") else -1)


def raise_if_error(error: Any) -> None:
    """Raises the Error message, unless its code is NONE."""
    if error.code != ErrorCode.NONE:
        raise error_from_message(error)


def error_from_call(call: Any, endpoint: str) -> ConclaveError:
    """Converts the failure of a gRPC call."""
    if node := dict(call.trailing_metadata() or ()).get(_NODE):
        return names.wrong_node(endpoint, node)
    for key, value in call.trailing_metadata() or ():
        if key != _DETAILS:
            continue
        for detail in messages.StatusDetails.FromString(value).details:
            if detail.type_url.endswith("/conclave.v1.Error"):
                return error_from_message(messages.Error.FromString(detail.value))
    text = call.details() or call.code().name
    if text.startswith(("DNS resolution failed", "errors resolving")):
        return names.unresolved(endpoint)
    code = _NEAREST_CODE.get(call.code(), ErrorCode.UNKNOWN_SERVER_ERROR)
    # gRPC has no other mark for a request that failed before there was a connection.
    not_sent = (call.code() is grpc.StatusCode.UNAVAILABLE
                and text.startswith("failed to connect to all addresses"))
    if not_sent and "handshake" in text.lower():
        text += (". Check that the server uses TLS, that ca.file has its authority, and that its "
                 "certificate names this address")
    return ConclaveError(code, f"{endpoint}: {text}", not_sent=not_sent)


def _call_blocking(method: Any, endpoint: str, request: Any, timeout: float, headers: Any) -> Any:
    try:
        return method(request, timeout=min(timeout, _BLOCKING_TIMEOUT), metadata=headers)
    except grpc.RpcError as error:
        raise error_from_call(error, endpoint) from None


class Channels:
    """The connections of one client, by address. Belongs to the thread of the client's loop."""

    def __init__(self, credentials: Credentials) -> None:
        self._credentials = credentials
        self._certificates = credentials.certificates()
        self._channels: dict[str, grpc.Channel] = {}
        self._callables: dict[tuple[str, str], Any] = {}
        self._created_at: dict[str, float] = {}
        # The replaced connections, and the times from which they may be closed.
        self._retired: list[tuple[float, grpc.Channel]] = []
        self._without_threads = False

    def _channel(self, endpoint: str) -> grpc.Channel:
        if endpoint not in self._channels:
            self._created_at[endpoint] = time.monotonic()
            self._channels[endpoint] = (
                grpc.insecure_channel(endpoint, options=_OPTIONS) if self._certificates is None else
                grpc.secure_channel(endpoint, grpc.ssl_channel_credentials(*self._certificates),
                                    options=_OPTIONS))
        return self._channels[endpoint]

    def _follow_certificates(self) -> None:
        """Lets new calls use new connections if the certificate files have changed."""
        certificates = self._credentials.certificates()
        if certificates is self._certificates or self._without_threads:
            return
        self._certificates = certificates
        for endpoint in list(self._channels):
            self._retire(endpoint, _RETIREMENT)

    def _retire(self, endpoint: str, delay: float) -> None:
        now = time.monotonic()
        for until, channel in self._retired:
            if now >= until:
                channel.close()
        self._retired = [old for old in self._retired if now < old[0]]
        self._retired.append((now + delay, self._channels.pop(endpoint)))
        self._callables = {key: one for key, one in self._callables.items() if key[0] != endpoint}

    def _failed(self, endpoint: str, error: ConclaveError) -> None:
        """Lets the next call resolve the host name again, if that may help. gRPC keeps a working
        connection for ever, and waits up to two minutes after a failed lookup."""
        if (endpoint in self._channels and not self._without_threads
                and names.may_have_other_address(endpoint, error)
                and time.monotonic() >= self._created_at[endpoint] + _MIN_CHANNEL_AGE):
            self._retire(endpoint, _MIN_CHANNEL_AGE if error.not_sent else _RETIREMENT)

    def _headers(self, broker: int | None) -> Any:
        headers = self._credentials.headers()
        return headers if broker is None else (*headers, (_NODE, f"broker {broker}"))

    async def call(self, endpoint: str, method: Method, request: Any, timeout: float,
                   broker: int | None = None) -> Any:
        """Sends a request and returns the response. Raises ConclaveError. If `broker` is given,
        every other node refuses the request."""
        self._follow_certificates()
        key = (endpoint, method.path)
        if key not in self._callables:
            self._callables[key] = self._channel(endpoint).unary_unary(
                method.path, method.request.SerializeToString, method.response.FromString)
        timeout, headers = max(timeout, 0.001), self._headers(broker)
        if self._without_threads:
            return _call_blocking(self._callables[key], endpoint, request, timeout, headers)
        try:
            call = self._callables[key].future(request, timeout=timeout, metadata=headers)
        except RuntimeError as error:
            # gRPC needs a new thread, and Python 3.12 starts none while the interpreter exits.
            if "interpreter shutdown" not in str(error):
                raise
            self._without_threads = True
            self.never_destroy()
            raise ConclaveError(ErrorCode.NETWORK_EXCEPTION, f"{endpoint}: {error}") from error
        loop = asyncio.get_running_loop()
        done = asyncio.Event()
        call.add_done_callback(lambda _: post_to(loop, done.set))
        try:
            await done.wait()
        except asyncio.CancelledError:
            call.cancel()
            raise
        if call.code() is not grpc.StatusCode.OK:
            failure = error_from_call(call, endpoint)
            self._failed(endpoint, failure)
            raise failure
        return call.result()

    def open_stream(self, endpoint: str, method: Method, broker: int | None = None) -> Stream:
        """Opens a stream in both directions. See call() for `broker`."""
        self._follow_certificates()
        start = self._channel(endpoint).stream_stream(
            method.path, method.request.SerializeToString, method.response.FromString)
        return Stream(functools.partial(start, metadata=self._headers(broker)), endpoint,
                      self._failed)

    def never_destroy(self) -> None:
        """Keeps the connections until the process ends. Call this if gRPC lacks its threads: the
        destructor of a connection would wait for them for ever."""
        ctypes.pythonapi.Py_IncRef(ctypes.py_object(self))

    def close(self) -> None:
        if self._without_threads:
            return  # gRPC would wait for the thread that it could not start.
        for channel in [*self._channels.values(), *(old for _, old in self._retired)]:
            channel.close()
        self._retired.clear()
        self._channels.clear()
        self._callables.clear()


class Stream:
    """A stream in both directions. Belongs to the thread of the client's loop."""

    def __init__(self, method: Any, endpoint: str,
                 failed: Callable[[str, ConclaveError], None]) -> None:
        self._failed = failed
        self.endpoint = endpoint
        self._loop = asyncio.get_running_loop()
        self._outgoing: queue.SimpleQueue[Any] = queue.SimpleQueue()
        self._incoming: asyncio.Queue[Any] = asyncio.Queue()
        self._call = method(iter(self._outgoing.get, None))
        # gRPC has no callback for the messages of a stream, only a blocking iterator.
        threading.Thread(target=self._read, name="conclave-stream", daemon=True).start()

    def _read(self) -> None:
        ended: ConclaveError | None = None
        try:
            for message in self._call:
                post_to(self._loop, self._incoming.put_nowait, message)
        except grpc.RpcError:
            ended = error_from_call(self._call, self.endpoint)
        post_to(self._loop, self._incoming.put_nowait, ended)

    def send(self, message: Any) -> None:
        self._outgoing.put(message)

    async def receive(self) -> Any:
        """Returns the next message, or None after the server has ended the stream without an error.
        Raises ConclaveError if the stream broke."""
        message = await self._incoming.get()
        if isinstance(message, ConclaveError):
            self._failed(self.endpoint, message)
            raise message
        return message

    def half_close(self) -> None:
        """Tells the server that no further message follows."""
        self._outgoing.put(None)

    def close(self) -> None:
        self.half_close()
        self._call.cancel()
