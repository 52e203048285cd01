"""Host names (docs/decisions/0063-names-and-addresses.md)."""

from __future__ import annotations

import ipaddress

from conclave.errors import ConclaveError, ErrorCode


def host_name_of(endpoint: str) -> str | None:
    """Returns the host of an endpoint if it is a name whose address can change."""
    host = endpoint.rpartition(":")[0].strip("[]")
    try:
        ipaddress.ip_address(host)
    except ValueError:
        return None if host == "localhost" else host
    return None


def may_have_other_address(endpoint: str, error: ConclaveError) -> bool:
    """Returns true if the error suggests that a host name has led to no node or to the wrong one."""
    return host_name_of(endpoint) is not None and (
        error.not_sent or error.leader_endpoint == endpoint
        or error.code in (ErrorCode.INCONSISTENT_CLUSTER_ID, ErrorCode.UNSUPPORTED_VERSION))


def wrong_node(endpoint: str, node: str) -> ConclaveError:
    """Returns the error for a call that `node` has refused, because it was meant for another."""
    text = f"{endpoint}: {node} answers there, but the call is for another node"
    if name := host_name_of(endpoint):
        text += f". If this lasts, correct the address of the name {name} in DNS or /etc/hosts"
    return ConclaveError(ErrorCode.NETWORK_EXCEPTION, text, not_sent=True)


def unresolved(endpoint: str) -> ConclaveError:
    name = endpoint.rpartition(":")[0]
    return ConclaveError(
        ErrorCode.NETWORK_EXCEPTION, f"{endpoint}: cannot resolve the name {name}. Check its "
        f"spelling, DNS and /etc/hosts, for example with 'getent hosts {name}'", not_sent=True)
