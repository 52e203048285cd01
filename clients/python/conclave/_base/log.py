"""The logger of all clients. Without a configuration, Python writes its warnings to stderr."""

import logging

log = logging.getLogger("conclave")
