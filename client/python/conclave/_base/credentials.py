"""The certificates and secrets with which a client connects."""

from __future__ import annotations

import base64
import os
import ssl
import stat
import time
from typing import Any, Iterable

from conclave._base import arguments
from conclave._base.log import log
from conclave.config import ClientConfig
from conclave.errors import ConclaveError, ErrorCode

_MAX_SECRET_BYTES = 16 << 10
_CERTIFICATE_CHECK_INTERVAL = 1.0

Certificates = tuple[bytes | None, bytes | None, bytes | None]
"""The authorities, the client's key and its certificate, in PEM format."""


def _unusable(why: str) -> ConclaveError:
    return ConclaveError(ErrorCode.INVALID_CONFIG, why)


def _read(path: Any, limit: int = -1) -> bytes:
    try:
        with open(path, "rb") as file:
            return file.read(limit)
    except OSError as error:
        raise _unusable(f"cannot read {path}: {error.strerror}") from None


def _read_secret(path: Any) -> bytes:
    content = _read(path, _MAX_SECRET_BYTES + 1)
    secret = content.rstrip(b"\r\n")
    if not secret or b"\n" in secret or len(content) > _MAX_SECRET_BYTES:
        raise _unusable(f"{path} must contain one line with the password or the token, of at most "
                        "16 KiB")
    return secret


def _warn_if_others_can_read(path: Any) -> None:
    if os.path.isfile(path) and os.stat(path).st_mode & stat.S_IROTH:
        log.warning("all users of this machine can read the secret in %s; run 'chmod 600 %s'",
                    path, path)


def _check_certificates(config: ClientConfig) -> None:
    """gRPC would accept bad files, and then fail each connection without the reason."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    try:
        if config.ca_file:
            context.load_verify_locations(config.ca_file)
    except OSError:
        raise _unusable(f"{config.ca_file} contains no certificate in PEM format") from None
    try:
        if config.cert_file:
            # Without a password, OpenSSL would ask at the terminal for that of an encrypted key.
            context.load_cert_chain(config.cert_file, config.key_file, password="")
    except OSError:
        raise _unusable(f"{config.cert_file} and {config.key_file} must be a certificate and its "
                        "key, in PEM format and without a password") from None


class Credentials:
    """Reads the files of a ClientConfig, and follows their changes. If new contents cannot be used,
    it keeps the last good ones and logs a warning. The constructor raises INVALID_CONFIG instead.

    It does not use gRPC, so it may be created before a fork. Afterwards it belongs to the thread of
    the client's loop."""

    def __init__(self, config: ClientConfig) -> None:
        self.config = config
        self._secret_file = config.password_file or config.token_file
        self._problems: dict[str, str] = {}
        self._headers = self._read_headers()
        self._certificates: Certificates | None = None
        self._certificates = self._read_certificates()
        self._checked_at = time.monotonic()
        for path in (self._secret_file, config.key_file):
            _warn_if_others_can_read(path)

    def headers(self) -> tuple[tuple[str, str], ...]:
        """Returns the metadata for a call. It has a login only if certificates() is not None."""
        # A pipe can be read only once, and a second attempt could block.
        if self._secret_file and os.path.isfile(self._secret_file):
            self._headers = self._reload("secret", self._read_headers, self._headers)
        return self._headers

    def certificates(self) -> Certificates | None:
        """Returns the same object until the files change; None if the client does not use TLS."""
        now = time.monotonic()
        if self._certificates and now >= self._checked_at + _CERTIFICATE_CHECK_INTERVAL:
            self._checked_at = now
            self._certificates = self._reload("tls", self._read_certificates, self._certificates)
        return self._certificates

    def _reload(self, kind: str, read: Any, previous: Any) -> Any:
        try:
            value = read()
        except ConclaveError as error:
            if self._problems.get(kind) != error.message:
                log.warning("%s; the client continues with the previous contents", error.message)
            self._problems[kind] = error.message
            return previous
        self._problems.pop(kind, None)
        return value

    def _read_headers(self) -> tuple[tuple[str, str], ...]:
        config = self.config
        headers = [("conclave-client-id", config.client_id)] if config.client_id else []
        secret = (_read_secret(self._secret_file) if self._secret_file
                  else (config.password or config.token).encode())
        if config.user:
            login = base64.b64encode(config.user.encode() + b":" + secret).decode()
            headers.append(("authorization", f"Basic {login}"))
        elif secret:
            if not all(0x20 < byte < 0x7f for byte in secret):
                raise _unusable("the token contains spaces or characters that are not printable "
                                'ASCII; give only the token itself, without "Bearer"')
            headers.append(("authorization", f"Bearer {secret.decode()}"))
        return tuple(headers)

    def _read_certificates(self) -> Certificates | None:
        config = self.config
        if not config.uses_tls:
            return None

        def read_all() -> Any:
            paths = (config.ca_file or ssl.get_default_verify_paths().cafile, config.key_file,
                     config.cert_file)
            return tuple(_read(path) if path else None for path in paths)

        found: Certificates = read_all()
        if found == self._certificates:
            return self._certificates
        _check_certificates(config)
        # OpenSSL has read the files itself, so it may have checked other contents.
        return found if self._certificates is None or found == read_all() else self._certificates


def connection_of(bootstrap: str | Iterable[str] | None,
                  config: ClientConfig | str | os.PathLike[str] | None
                  ) -> tuple[list[str], Credentials]:
    """Checks these two arguments of a client, and returns its addresses and credentials."""
    if not isinstance(config, ClientConfig):
        config = ClientConfig.load(config)
    return (arguments.bootstrap(config.bootstrap if bootstrap is None else bootstrap),
            Credentials(config))
