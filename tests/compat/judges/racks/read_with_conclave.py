"""Prints the values of a topic with Conclave's Python client, as a consumer in the given rack."""

import sys

from conclave import Consumer


def main(bootstrap, topic, rack):
    with Consumer(bootstrap, [topic], start="earliest", rack=rack) as consumer:
        for record in consumer:
            print(record.value.decode(), flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
