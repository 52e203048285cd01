"""Lets independent tools and clients judge the cluster of 'conclave cluster start --secure'."""

import functools

from . import admin_tools, grpcurl, java_client, python_clients, tls_scans


def judge(session):
    def admitted(tests):
        return {name: functools.partial(test, session) for name, test in tests.items()
                if session.admit(name)}

    session.run_secured(admitted({**tls_scans.TESTS, **grpcurl.TESTS, **java_client.TESTS,
                                  **python_clients.TESTS, **admin_tools.TESTS}), jobs=2)
    session.run_secured(admitted(java_client.REAUTHENTICATION_TESTS), 1,
                        {"connections.max.reauth.ms": 10000}, jobs=2)
