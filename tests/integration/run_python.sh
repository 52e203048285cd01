#!/bin/sh
# Runs a Python test with Debian's interpreter, whatever else is on the path.
# `tools/test --current-python` names another interpreter in CONCLAVE_PYTHON.

# Without a mounted /sys, the C library sets errno to "no such file" when a thread first allocates
# memory. gRPC may mistake that for the result of a connect.
[ -e /sys/devices/system/cpu/online ] || export MALLOC_ARENA_MAX=1

exec "${CONCLAVE_PYTHON:-/usr/bin/python3}" "$@"
