"""How a client connects to a cluster and logs in."""

from __future__ import annotations

import difflib
import os
import tomllib
from dataclasses import dataclass, field, fields
from typing import Any, Iterator

from conclave._base import arguments
from conclave.errors import ConclaveError, ErrorCode

_KEYS = ("bootstrap", "tls", "ca.file", "cert.file", "key.file", "user", "password.file",
         "token.file", "client.id")


@dataclass(frozen=True, kw_only=True)
class ClientConfig:
    """The settings of a credentials file, which the command line and the C++ library read, too.
    Empty texts are not set. ClientConfig() connects without TLS and without a login.

    A client reads the files again when they change. Settings that contradict each other raise
    ValueError."""

    bootstrap: str | tuple[str, ...] | list[str] = ()
    """The addresses for a client whose argument `bootstrap` is None, as host:port."""
    tls: bool | None = None
    """Whether to use TLS. None: yes if there is an authority or a login."""
    ca_file: str | os.PathLike[str] = ""
    """The authorities of the servers, in PEM format. Empty: those of the operating system."""
    cert_file: str | os.PathLike[str] = ""
    """A login with a client certificate, in PEM format. It needs `key_file`."""
    key_file: str | os.PathLike[str] = ""
    user: str = ""
    """A login with a password. It needs `password_file` or `password`."""
    password_file: str | os.PathLike[str] = ""
    password: str = field(default="", repr=False)
    token_file: str | os.PathLike[str] = ""
    """A login with an OIDC token."""
    token: str = field(default="", repr=False)
    client_id: str = ""
    """The name of the client for quotas, in printable ASCII."""

    def __post_init__(self) -> None:
        for name in (one.name for one in fields(self)):
            value = getattr(self, name)
            if name == "bootstrap":
                value = tuple(arguments.bootstrap(value)) if value else ()
            elif name == "tls":
                value = None if value is None else arguments.boolean(name, value)
            elif name.endswith("_file"):
                # The client reads the file again later, maybe in another working directory.
                value = os.path.abspath(value) if value != "" else ""
            else:
                value = arguments.text(name, value)
            object.__setattr__(self, name, value)
        if mistake := self._find_mistake():
            raise ValueError(mistake)

    @property
    def uses_tls(self) -> bool:
        return any((self.tls, self.ca_file, self.cert_file, self.user, self.token_file, self.token))

    def _find_mistake(self) -> str:
        passwords = bool(self.password_file) + bool(self.password)
        tokens = bool(self.token_file) + bool(self.token)
        if bool(self.cert_file) != bool(self.key_file):
            return "cert.file and key.file belong together; set both"
        if passwords > 1 or tokens > 1:
            return "a secret is set both as a file and as a text; set one"
        if bool(self.user) != bool(passwords):
            return "user and password.file belong together; set both"
        if passwords + tokens + bool(self.cert_file) > 1:
            return "a client has one login; set only one of cert.file, password.file and token.file"
        if ":" in self.user:
            return 'user must not contain ":"; write the name without "User:"'
        if not (self.client_id.isascii() and self.client_id.isprintable()):
            return "client.id may contain only printable ASCII characters"
        if self.tls is False and self.uses_tls:
            return "tls is false, but ca.file and logins need TLS; remove one of them"
        return ""

    @classmethod
    def load(cls, path: str | os.PathLike[str] | None = None) -> ClientConfig:
        """Reads a credentials file. Without a path, reads the file that $CONCLAVE_CLIENT_CONFIG
        names, or else ~/.config/conclave/client.toml if it exists. Raises INVALID_CONFIG."""
        path = _default_path() if path is None else os.fspath(path)
        if path is None:
            return cls()
        try:
            with open(path, "rb") as file:
                return cls(**_arguments_of(tomllib.load(file), os.path.dirname(path)))
        except (OSError, TypeError, ValueError) as error:
            why = error.strerror if isinstance(error, OSError) else error
            raise ConclaveError(ErrorCode.INVALID_CONFIG,
                                f"cannot use the credentials file {path}: {why}") from None


def _default_path() -> str | None:
    if named := os.environ.get("CONCLAVE_CLIENT_CONFIG"):
        return named
    directory = os.environ.get("XDG_CONFIG_HOME", "")
    if not os.path.isabs(directory):
        directory = os.path.expanduser("~/.config")
    path = os.path.join(directory, "conclave", "client.toml")
    return path if os.path.exists(path) else None


def _flatten(table: dict[str, Any], prefix: str = "") -> Iterator[tuple[str, Any]]:
    for name, value in table.items():
        if isinstance(value, dict):
            yield from _flatten(value, f"{prefix}{name}.")
        else:
            yield prefix + name, value


def _arguments_of(table: dict[str, Any], directory: str) -> dict[str, Any]:
    """Converts the contents of a file in `directory` into the arguments of ClientConfig."""
    found: dict[str, Any] = {}
    for key, value in _flatten(table):
        if key in ("password", "token"):
            raise ValueError(f"write the {key} to a file of its own, and name that in {key}.file")
        if key not in _KEYS:
            nearest = difflib.get_close_matches(key, _KEYS, 1, 0)[0]
            raise ValueError(f"there is no client setting {key!r}; the nearest name is {nearest!r}")
        name = key.replace(".", "_")
        if name in found:
            raise ValueError(f"{key} is set twice; remove one of the two")
        is_path = key.endswith(".file") and arguments.text(key, value)
        found[name] = os.path.join(directory, value) if is_path else value
    return found
