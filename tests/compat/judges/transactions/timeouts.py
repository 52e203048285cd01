"""A producer must not commit the rest of a transaction that its coordinator has aborted."""

import subprocess
from pathlib import Path

import install
import topics
from waiting import wait_until


def _continue_after_timeout(session, cluster):
    """franz-go ignores an error if the response says that the log starts after its last record."""
    topic = topics.create(cluster, "timed-out", replicas=[1])
    log = session.new_directory(topic) / "log"
    program = install.franz_go_program(Path(__file__).parent / "commit_late.go")
    with session.programs.running([program, cluster.bootstrap, topic], log, bufsize=0,
                                  stdin=subprocess.PIPE) as producer:
        wait_until(lambda: topics.end_offset(cluster, topic) == 2, "the coordinator aborts the transaction")
        deleted = topics.call(cluster, 1, "delete_records", 2, timeout=30000, topics=[
            {"name": topic, "partitions": [{"partition_index": 0, "offset": 2}]}])
        assert deleted["topics"][0]["partitions"][0]["error_code"] == "NONE", deleted
        producer.stdin.write(b"continue\n")
        wait_until(lambda: "result: " in log.read_text(), f"franz-go ends its transaction; see {log}")
    assert "result: failed" in log.read_text(), "franz-go has committed a transaction without its first record"


def tests(version):
    return {f"franz-go-v{version}-after-a-timeout": _continue_after_timeout}
