"""A plugin for pytest that avoids a race in kafka-python's consumer; see the judge client-faults.
The tests give `api_version` to their consumers. Without it, a consumer gets its first metadata before
it subscribes."""

from kafka import KafkaConsumer

_initialize = KafkaConsumer.__init__


def _initialize_without_version(consumer, *topics, **settings):
    _initialize(consumer, *topics, **{**settings, "api_version": None})


KafkaConsumer.__init__ = _initialize_without_version
