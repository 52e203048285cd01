"""Tests the commands produce, consume and bench with fake brokers on real ports."""

import array
import base64
import fcntl
import json
import os
import re
import signal
import subprocess
import tempfile
import termios
import time
import unittest

import test_main
from cluster_base import COMMAND_TIMEOUT_S
from conclave_cluster import CONCLAVE, runfile, wait_until
from loopback import unused_address
from terminal import open_terminal
from waiting import pause

FAKE_BROKERS = runfile("client/testing/fake_brokers")


class DataCliTest(unittest.TestCase):

    def setUp(self):
        self.brokers = subprocess.Popen(
            [FAKE_BROKERS, "t:3", "one:1", "none:2"], stdin=subprocess.PIPE,
            stdout=subprocess.PIPE, text=True)
        self.addCleanup(self.stop)
        self.bootstrap = self.brokers.stdout.readline().strip()
        self.assertEqual(self.bootstrap.count(":"), 3)

    def stop(self):
        self.brokers.stdin.close()
        self.brokers.wait()
        self.brokers.stdout.close()

    def cli(self, *arguments, stdin=b"", code=0, bootstrap=None):
        result = subprocess.run(
            [CONCLAVE, "--bootstrap", bootstrap or self.bootstrap, *map(str, arguments)],
            input=stdin, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
            timeout=COMMAND_TIMEOUT_S)
        self.assertEqual(result.returncode, code, result.stderr.decode(errors="replace"))
        if code == 0:
            self.assertEqual(result.stderr, b"")
        return result

    def produce(self, stdin, *arguments):
        out = json.loads(self.cli("produce", "one", "--output", "json", *arguments,
                                  stdin=stdin).stdout)
        self.assertEqual(set(out), {"acknowledged", "failed", "bytes", "seconds",
                                    "longest_gap_seconds"})
        return out

    def consume(self, *arguments, topic="one"):
        return self.cli("consume", topic, "--from-beginning", "--exit-at-end", *arguments).stdout

    def records(self, topic="one"):
        return [json.loads(line) for line in
                self.consume("--format", "json", topic=topic).decode().splitlines()]

    def test_R39_lines_keep_every_byte(self):
        every = bytes(b for b in range(256) if b != 10)
        out = self.produce(b"first\n\r\n\n" + every + b"\nlast")
        self.assertEqual((out["acknowledged"], out["failed"]), (5, 0))
        self.assertEqual(out["bytes"], 5 + 1 + 255 + 4)
        self.assertEqual(self.consume(), b"first\n\r\n\n" + every + b"\nlast\n")
        self.assertEqual(self.consume("--format", "value"), b"first\r" + every + b"last")
        record = self.records()[3]
        self.assertEqual(base64.b64decode(record["value"]["base64"]), every)
        self.assertIsNone(record["key"])

    def produce_on_a_terminal(self, *arguments):
        """Starts `produce` with its stderr on a terminal, and waits until its first line is
        acknowledged. Returns the process, the terminal, and what it has shown so far."""
        terminal, side = open_terminal()
        producing = subprocess.Popen(
            [CONCLAVE, "--bootstrap", self.bootstrap, "produce", "one", *arguments],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=side)
        os.close(side)
        producing.stdin.write(b"a line\n")
        producing.stdin.flush()
        shown = b""
        while b"1 acknowledged, 0.0 MB" not in shown:  # Reading fails when the process has ended.
            shown += os.read(terminal, 1000)
        return producing, terminal, shown

    def test_progress_is_shown_on_a_terminal_and_then_removed(self):
        producing, terminal, shown = self.produce_on_a_terminal()
        out, _ = producing.communicate(timeout=COMMAND_TIMEOUT_S)
        self.assertEqual(producing.returncode, 0)
        self.assertIn(b"ACKNOWLEDGED", out)
        try:
            while more := os.read(terminal, 1000):
                shown += more
        except OSError:
            pass  # The process has closed the other end.
        os.close(terminal)
        self.assertTrue(shown.endswith(b"\r\x1b[K"), shown)

    def test_json_distinguishes_null_from_empty_and_can_be_read_back(self):
        lines = [
            {"key": None, "value": ""}, {"key": "", "value": None}, {"value": "null"},
            {"key": {"base64": "AP8="}, "value": "ü", "timestamp": 77,
             "headers": [{"key": "h", "value": None}, {"key": "h", "value": "x"}]}]
        self.produce("\n".join(map(json.dumps, lines)).encode(), "--format", "json")
        records = self.records()
        self.assertEqual([list(r) for r in records], 4 * [
            ["topic", "partition", "offset", "timestamp", "key", "value", "headers"]])
        self.assertEqual([r["offset"] for r in records], [0, 1, 2, 3])
        self.assertEqual([(r["key"], r["value"]) for r in records],
                         [(None, ""), ("", None), (None, "null"), ({"base64": "AP8="}, "ü")])
        self.assertEqual(records[3]["timestamp"], 77)
        self.assertEqual(records[3]["headers"], lines[3]["headers"])
        written = self.consume("--format", "json")
        self.produce(written, "--format", "json")
        again = self.records()[4:]
        for record in records + again:
            del record["offset"]
        self.assertEqual(again, records)

    def test_keys_choose_partitions_as_kafka_does(self):
        self.cli("produce", "t", "--key-separator", ":", stdin=b"foobar:1\nfoobar:2\nabc:x:y\n")
        records = self.records("t")
        where = {(r["key"], r["value"]): r["partition"] for r in records}
        # murmur2 hashes: 1357151166 mod 3, and 479470107 mod 3.
        self.assertEqual(where, {("foobar", "1"): 0, ("foobar", "2"): 0, ("abc", "x:y"): 0})
        self.cli("produce", "t", "--partition", 2, stdin=b"there\n")
        self.assertEqual(self.consume("--partition", 2, topic="t"), b"there\n")

    def test_bad_lines_are_reported_by_number_and_the_others_are_sent(self):
        result = self.cli("produce", "one", "--format", "json", "--output", "json",
                          stdin=b'{"value":"a"}\n{"valve":"b"}\n{"value":"c"}\n', code=1)
        out = json.loads(result.stdout)
        self.assertEqual((out["acknowledged"], out["failed"]), (2, 1))
        self.assertIn(b"INVALID_RECORD", result.stderr)
        self.assertIn(b"line 2", result.stderr)
        self.assertIn(b"valve", result.stderr)
        self.assertEqual(self.consume(), b"a\nc\n")

    def test_all_failed_lines_are_listed(self):
        """JSON.stringify writes half of a surrogate pair as an escape, which UTF-8 cannot
        represent."""
        lines = [b'{"value":"before"}', b'{"value":"half an emoji \\ud83d"}',
                 b'{"value":"whole \\ud83d\\ude00"}', b'{"value":{"a":1}}', b'{"value":12}',
                 b'{"value":"after"}']
        error = self.cli("produce", "one", "--format", "json", stdin=b"\n".join(lines),
                         code=1).stderr.decode()
        self.assertIn("3 of 6 records failed", error)
        self.assertRegex(error, "line 2: INVALID_RECORD: the line is not valid JSON at byte 31: .*"
                                "surrogate")
        self.assertRegex(error, 'lines 4 to 5: INVALID_RECORD: "value" is')
        self.assertEqual(self.consume(), "before\nwhole \U0001f600\nafter\n".encode())

    def test_a_line_that_is_too_long_is_refused_in_bounded_memory(self):
        """The address space of the process is smaller than the line."""
        producing = subprocess.Popen(
            ["bash", "-c", 'ulimit -v 2000000; exec "$@"', "bash", CONCLAVE, "--bootstrap",
             self.bootstrap, "produce", "one"],
            stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE)
        producing.stdin.write(b"first\n")
        for _ in range(2100):
            producing.stdin.write(bytes(1 << 20))
        producing.stdin.write(b"\nnext\n")
        _, error = producing.communicate(timeout=COMMAND_TIMEOUT_S)
        self.assertEqual(producing.returncode, 1, error)
        self.assertIn(b"line 2: MESSAGE_TOO_LARGE", error)
        self.assertEqual(self.consume(), b"first\nnext\n")

    def start_reading(self, *arguments):
        """Starts `produce` with a pipe, and waits until its first line is stored."""
        producing = subprocess.Popen(
            [CONCLAVE, "--bootstrap", self.bootstrap, "produce", "one", *arguments],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        producing.stdin.write(b"first\n")
        producing.stdin.flush()
        wait_until(lambda: self.consume() == b"first\n", "the first line is stored")
        return producing

    def have_read(self, producing, lines):
        """Makes the command read these lines while no broker answers."""
        pause(self.brokers.pid)
        producing.stdin.write(b"".join(lines))
        producing.stdin.flush()
        unread = array.array("i", [1])

        def all_is_read():
            fcntl.ioctl(producing.stdin, termios.FIONREAD, unread)
            return unread[0] == 0

        wait_until(all_is_read, "the pipe is empty")
        producing.send_signal(signal.SIGTERM)

    def test_a_signal_loses_nothing_that_was_read(self):
        producing = self.start_reading()
        lines = [b"line %d\n" % i for i in range(5000)]
        self.have_read(producing, lines)
        self.brokers.send_signal(signal.SIGCONT)
        out, error = producing.communicate(timeout=COMMAND_TIMEOUT_S)
        self.assertEqual(producing.returncode, -signal.SIGTERM, error)
        self.assertIn(b"stopped by SIGTERM after line 5001 of stdin; all lines up to there", error)
        self.assertRegex(out, rb"ACKNOWLEDGED.*\n5001 ")
        self.assertEqual(self.consume(), b"first\n" + b"".join(lines))

    def test_a_signal_reports_what_could_not_be_stored_in_time(self):
        producing = self.start_reading("--timeout", "1", "--output", "json")
        self.have_read(producing, [b"lost\n"] * 10)
        out, error = producing.communicate(timeout=COMMAND_TIMEOUT_S)
        self.brokers.send_signal(signal.SIGCONT)
        self.assertEqual(producing.returncode, 1, error)
        self.assertIn(b"10 of 11 records failed", error)
        # If the lines form two batches, the second one fails for another reason.
        runs = re.findall(rb"^  lines? (\d+)(?: to (\d+))?: ", error, re.M)
        self.assertEqual([n for first, last in runs for n in range(int(first), int(last or first) + 1)],
                         list(range(2, 12)), error)
        result = json.loads(out)
        self.assertEqual((result["acknowledged"], result["failed"]), (1, 10))

    def test_a_signal_does_not_wait_for_the_end_of_an_endless_line(self):
        producing = self.start_reading()
        writer = subprocess.Popen(["bash", "-c", "while printf x; do :; done"],
                                  stdout=producing.stdin, stderr=subprocess.DEVNULL)
        self.addCleanup(writer.wait)
        self.addCleanup(writer.kill)
        producing.stdin.close()
        producing.stdin = None
        producing.send_signal(signal.SIGTERM)
        _, error = producing.communicate(timeout=COMMAND_TIMEOUT_S)
        self.assertIn(producing.returncode, (1, -signal.SIGTERM), error)

    def test_a_duplicate_json_member_is_refused(self):
        error = self.cli("produce", "one", "--format", "json", code=1,
                         stdin=b'{"value":"one","value":"two"}\n{"value":"good"}').stderr
        self.assertIn(b'line 1: INVALID_RECORD: the member "value" is in the same object twice',
                      error)
        self.assertEqual(self.consume(), b"good\n")

    def test_closed_standard_input_is_an_error(self):
        result = subprocess.run(["bash", "-c", '"$@" <&-', "bash", CONCLAVE, "--bootstrap",
                                 self.bootstrap, "produce", "one"], stdout=subprocess.PIPE,
                                stderr=subprocess.PIPE, timeout=COMMAND_TIMEOUT_S, check=False)
        self.assertEqual(result.returncode, 1, result.stderr)
        self.assertIn(b"stdin", result.stderr)

    def test_a_copy_chooses_partitions_by_key_unless_they_are_kept(self):
        self.cli("produce", "t", "--key-separator", ":",
                 stdin=b"".join(b"k%d:v\n" % i for i in range(50)))
        lines = self.consume("--format", "json", topic="t")
        self.assertEqual({r["partition"] for r in self.records("t")}, {0, 1, 2})
        # Topic "one" has a single partition, so nothing is refused.
        self.cli("produce", "one", "--format", "json", stdin=lines)
        self.assertEqual(len(self.records()), 50)
        error = self.cli("produce", "one", "--format", "json", "--keep-partitions", stdin=lines,
                         code=1).stderr
        self.assertIn(b"INVALID_PARTITIONS", error)
        self.cli("produce", "one", "--keep-partitions", stdin=lines, code=2)
        self.cli("produce", "t", "--format", "json", "--keep-partitions", "--partition", "1",
                 stdin=lines, code=2)

    def test_acks_compression_and_files(self):
        with tempfile.NamedTemporaryFile() as file:
            file.write(b"x" * 1000 + b"\n")
            file.flush()
            for arguments in (["--acks", "1"], ["--no-idempotence"],
                              ["--compression", "gzip"], ["--compression", "snappy"],
                              ["--compression", "lz4"], ["--compression", "zstd"]):
                out = self.produce(b"", "--file", file.name, *arguments)
                self.assertEqual(out["acknowledged"], 1)
            # With acks=0 the broker sends no answer.
            sent = json.loads(self.cli("produce", "one", "--output", "json", "--acks", "0",
                                       "--file", file.name).stdout)
            self.assertEqual((sent["sent"], sent["acknowledged"]), (1, 0))
            self.assertIn(b"SENT", self.cli("produce", "none", "--acks", "0", "--file",
                                            file.name).stdout)
        self.assertEqual(self.consume(), 7 * (b"x" * 1000 + b"\n"))
        self.assertIn(b"/no/such", self.cli("produce", "one", "--file", "/no/such", code=1).stderr)

    def test_where_consume_begins_and_ends(self):
        lines = "\n".join(json.dumps({"value": str(i), "timestamp": i * 100}) for i in range(20))
        self.produce(lines.encode(), "--format", "json")

        def consume(*arguments):
            return [int(v) for v in
                    self.cli("consume", "one", *arguments).stdout.decode().split()]

        self.assertEqual(consume("--offset", 17, "--exit-at-end"), [17, 18, 19])
        self.assertEqual(consume("--timestamp", "1970-01-01T00:00:01.750Z", "--exit-at-end"), [18, 19])
        self.assertEqual(consume("--from-beginning", "--count", 3), [0, 1, 2])
        self.assertEqual(consume("--exit-at-end"), [])
        self.assertEqual(self.consume(topic="none"), b"")
        self.assertEqual(consume("--offset", 20, "--exit-at-end"), [])
        for end in ([], ["--exit-at-end"]):
            error = self.cli("consume", "one", "--offset", 21, *end, code=1).stderr
            self.assertIn(b"OFFSET_OUT_OF_RANGE", error)
            self.assertIn(b"0 to 20 (exclusive); use --offset", error)

    def test_the_last_records_and_times(self):
        lines = "\n".join(json.dumps({"value": str(i), "timestamp": 1797760800000 + i * 1000})
                          for i in range(20))
        self.produce(lines.encode(), "--format", "json")

        def consume(*arguments):
            return [int(v) for v in
                    self.cli("consume", "one", *arguments).stdout.decode().split()]

        self.assertEqual(consume("--tail", 3), [17, 18, 19])
        self.assertEqual(consume("--tail", 0), [])
        self.assertEqual(consume("--tail", 100), list(range(20)))
        self.assertEqual(self.cli("consume", "none", "--tail", 3).stdout, b"")
        at = "2026-12-20T10:00:%sZ"
        self.assertEqual(consume("--since", at % "16.5", "--exit-at-end"), [17, 18, 19])
        self.assertEqual(consume("--timestamp", "2026-12-20 12:00:18+02:00", "--exit-at-end"),
                         [18, 19])

    def test_until_ends_before_the_first_newer_record(self):
        lines = "\n".join(json.dumps({"value": str(i), "timestamp": i * 1000}) for i in range(20))
        self.produce(lines.encode(), "--format", "json")

        def consume(*arguments):
            return [int(v) for v in
                    self.cli("consume", "one", *arguments).stdout.decode().split()]

        at = "1970-01-01T00:00:%sZ"
        self.assertEqual(consume("--from-beginning", "--until", at % "02"), [0, 1])
        self.assertEqual(consume("--since", at % "02.5", "--until", at % "05"), [3, 4])
        self.assertEqual(consume("--tail", 2, "--until", at % "05"), [3, 4])
        self.assertEqual(consume("--from-beginning", "--until", "1h"), list(range(20)))

    def test_follow_continues_after_the_last_records(self):
        self.produce(b"1\n2\n3\n")
        consuming = subprocess.Popen(
            [CONCLAVE, "--bootstrap", self.bootstrap, "consume", "one", "--tail", "2", "--follow"],
            stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.addCleanup(consuming.communicate)
        self.addCleanup(consuming.kill)
        self.assertEqual([consuming.stdout.readline() for _ in range(2)], [b"2\n", b"3\n"])
        self.produce(b"4\n")
        self.assertEqual(consuming.stdout.readline(), b"4\n")
        consuming.send_signal(signal.SIGINT)
        self.assertEqual(consuming.wait(COMMAND_TIMEOUT_S), 0)

    def test_only_matching_records_are_printed_and_counted(self):
        self.produce(b"".join(b"k%d:%d\n" % (i % 3, i) for i in range(30)),
                     "--key-separator", ":", "--header", "from=a", "--header", "x=")
        self.produce(b"k1:other\n", "--key-separator", ":", "--header", "from=b")
        self.assertEqual(self.consume("--key", "k1", "--header", "from=a").split(),
                         [b"%d" % i for i in range(1, 30, 3)])
        self.assertEqual(self.consume("--key", "k1", "--count", 2), b"1\n4\n")
        # --tail counts all records.
        self.assertEqual(self.cli("consume", "one", "--tail", 3, "--header", "x").stdout,
                         b"28\n29\n")
        self.assertEqual(self.consume("--key", "k"), b"")

    def test_a_template_prints_the_chosen_fields(self):
        self.produce(b'{"key":"k","value":"v","timestamp":1000,"headers":{"a":"1"}}\n{}\n',
                     "--format", "json")
        template = r"{topic}-{partition}:{offset} {time} [{key}|{value}|{headers}|{header:a}]\n"
        out = self.consume("--template", template).decode().splitlines()
        self.assertEqual(out[0], "one-0:0 1970-01-01T00:00:01.000Z [k|v|a=1|1]")
        self.assertRegex(out[1], r"^one-0:1 2\d{3}-.*Z \[\|\|\|\]$")
        error = self.cli("consume", "one", "--template", "{keys}", code=2).stderr
        self.assertIn(b"{keys}", error)
        self.assertIn(b"{key}, {value}", error)

    def test_several_topics_are_read_together_and_named(self):
        self.produce(b"1\n")
        self.cli("produce", "none", stdin=b"2\n")
        consume = ["consume", "one", "none", "one", "--from-beginning", "--exit-at-end"]
        self.assertEqual(sorted(self.cli(*consume).stdout.splitlines()), [b"none\t2", b"one\t1"])
        records = map(json.loads, self.cli(*consume, "--format", "json").stdout.splitlines())
        self.assertEqual({r["topic"]: r["value"] for r in records}, {"one": "1", "none": "2"})
        self.assertIn(b"UNKNOWN_TOPIC_OR_PARTITION",
                      self.cli("consume", "one", "nothing", code=1).stderr)

    def test_combinations_without_a_meaning_are_refused(self):
        for wrong in ([], ["one", "--pattern", "o.*"], ["--pattern", "("],
                      ["one", "t", "--partition", 0], ["one", "t", "--offset", 0],
                      ["one", "t", "--format", "value"], ["one", "--tail", 1, "--since", "1h"],
                      ["one", "--tail", 1, "--from-beginning"],
                      ["one", "--follow", "--exit-at-end"], ["one", "--follow", "--until", "1h"],
                      ["one", "--until", "2999-01-01"], ["one", "--since", "1h", "--until", "2h"],
                      ["one", "--since", "yesterday"],
                      ["one", "--template", "{key}", "--format", "json"]):
            self.assertNotEqual(self.cli("consume", *wrong, code=2).stderr, b"", wrong)

    def test_the_whole_input_is_one_record(self):
        every = bytes(range(256)) + b"\n\n"
        out = self.produce(every, "--format", "raw", "--key", "k", "--header", "a=b=c")
        self.assertEqual(out["acknowledged"], 1)
        record, = self.records()
        self.assertEqual(base64.b64decode(record["value"]["base64"]), every)
        self.assertEqual(record["key"], "k")
        self.assertEqual(record["headers"], [{"key": "a", "value": "b=c"}])
        self.produce(b"x\ny\n", "--key", "k2")
        self.assertEqual(self.consume("--key", "k2"), b"x\ny\n")
        for wrong in (["--format", "raw", "--key-separator", ":"], ["--format", "json", "--key", "k"],
                      ["--key", "k", "--key-separator", ":"], ["--header", "a"]):
            self.cli("produce", "one", *wrong, code=2)

    def test_a_raw_input_that_is_interrupted_is_not_sent(self):
        producing = subprocess.Popen(
            [CONCLAVE, "--bootstrap", self.bootstrap, "produce", "one", "--format", "raw"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        producing.stdin.write(b"half")
        producing.stdin.flush()
        unread = array.array("i", [1])

        def all_is_read():
            fcntl.ioctl(producing.stdin, termios.FIONREAD, unread)
            return unread[0] == 0

        wait_until(all_is_read, "the pipe is empty")
        producing.send_signal(signal.SIGTERM)
        _, error = producing.communicate(timeout=COMMAND_TIMEOUT_S)
        self.assertEqual(producing.returncode, -signal.SIGTERM, error)
        self.assertIn(b"before the end of stdin; nothing was sent", error)
        self.assertEqual(self.consume(), b"")

    def test_headers_are_a_list_or_an_object(self):
        self.produce(b'{"headers":{"a":"1","b":null}}\n{"headers":[{"key":"a","value":"1"}]}\n',
                     "--format", "json", "--header", "c=2")
        self.assertEqual([r["headers"] for r in self.records()], [
            [{"key": "a", "value": "1"}, {"key": "b", "value": None}, {"key": "c", "value": "2"}],
            [{"key": "a", "value": "1"}, {"key": "c", "value": "2"}]])

    def test_json_output_is_records_as_json(self):
        self.produce(b"a\n")
        records = self.consume("--output", "json")
        self.assertEqual(json.loads(records)["value"], "a")
        self.cli("consume", "one", "--output", "json", "--format", "lines", code=2)

    def test_a_separator_may_be_typed_as_an_escape(self):
        self.cli("produce", "one", "--key-separator", "\\t", stdin=b"k\tv\n")
        self.assertEqual([(r["key"], r["value"]) for r in self.records()], [("k", "v")])
        self.assertIn(b"backslash", self.cli("produce", "one", "--key-separator", "\\n",
                                             code=2).stderr)

    def test_a_record_is_retried_until_its_timeout(self):
        producing, terminal, shown = self.produce_on_a_terminal("--timeout", "2", "--output", "json")
        pause(self.brokers.pid)
        began = time.monotonic()
        out, _ = producing.communicate(b"another\n", timeout=COMMAND_TIMEOUT_S)
        took = time.monotonic() - began
        self.brokers.send_signal(signal.SIGCONT)
        try:
            while more := os.read(terminal, 1000):
                shown += more
        except OSError:
            pass  # The process has closed the other end.
        os.close(terminal)
        # The command reached a broker, so the exit code is 1 and not 3.
        self.assertEqual(producing.returncode, 1, shown)
        self.assertIn(b"REQUEST_TIMED_OUT", shown)
        self.assertIn(b"2000 ms (--timeout)", shown)
        self.assertNotIn(b"delivery.timeout", shown)
        # Waiting for the brokers' answers would take five seconds longer.
        self.assertLess(took, 20)
        result = json.loads(out)
        self.assertEqual((result["acknowledged"], result["failed"]), (1, 1))

    def test_the_longest_gap_begins_with_the_command(self):
        out = self.produce(b"a\n")
        self.assertGreater(out["longest_gap_seconds"], 0)
        self.assertLessEqual(out["longest_gap_seconds"], out["seconds"])

    def test_errors_have_different_exit_codes(self):
        for command in ("produce", "consume"):
            self.assertIn(b"UNKNOWN_TOPIC_OR_PARTITION",
                          self.cli(command, "nothing", code=1).stderr)
        self.assertIn(b"INVALID_PARTITIONS",
                      self.cli("consume", "one", "--partition", 1, code=1).stderr)
        self.assertIn(b"INVALID_PARTITIONS",
                      self.cli("produce", "one", "--partition", 1, stdin=b"x", code=1).stderr)
        for wrong in (["produce"], ["produce", "one", "--acks", "2"],
                      ["produce", "one", "--format", "json", "--key-separator", ":"],
                      ["consume", "one", "--offset", "-1"],
                      ["consume", "one", "--offset", "1", "--from-beginning"],
                      ["bench", "produce"], ["bench"]):
            self.cli(*wrong, code=2)
        nobody = unused_address()
        self.cli("--timeout", 1, "consume", "one", bootstrap=nobody, code=3)
        self.cli("--timeout", 1, "produce", "one", bootstrap=nobody, code=3)

    def test_invalid_numbers_and_names_are_wrong_usage(self):
        for option in ("--offset", "--timestamp", "--count"):
            for number in ("9223372036854775808", "-1", "1.5"):
                refused = self.cli("consume", "one", option, number, code=2).stderr
                self.assertIn(number.encode(), refused)
                self.assertLess(len(refused), 200)
        for command in (["latency", "--rate", "nan"], ["failover", "--rate=-nan"],
                        ["groups", "--group", ""], ["produce", "--records", "100000001"]):
            self.cli("bench", *command, "--topic", "t", code=2)
        self.assertIn(b"topic", self.cli("consume", b"t\xff".decode(errors="surrogateescape"),
                                         code=2).stderr)
        for configs, what in ((["a"], b"key=value"), (["k=1", "k=2"], b"more than once")):
            given = [part for config in configs for part in ("--config", config)]
            self.assertIn(what, self.cli("topic", "create", "new", *given, code=2).stderr)

    def test_a_full_disk_is_an_error(self):
        self.produce(b"some line\n")
        for command in (["consume", "one", "--from-beginning", "--exit-at-end"],
                        ["produce", "one"], ["--help"]):
            with open("/dev/full", "w") as full:
                result = subprocess.run([CONCLAVE, "--bootstrap", self.bootstrap, *command],
                                        stdin=subprocess.DEVNULL, stdout=full,
                                        stderr=subprocess.PIPE, timeout=COMMAND_TIMEOUT_S)
            self.assertEqual(result.returncode, 1, command)
            self.assertEqual(result.stderr.count(b"cannot write to stdout: No space left"), 1,
                             result.stderr)

    def test_a_closed_output_pipe_is_no_error(self):
        self.produce(b"some line\n" * 100000)
        consume = subprocess.Popen(
            [CONCLAVE, "--bootstrap", self.bootstrap, "consume", "one", "--from-beginning"],
            stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.assertEqual(consume.stdout.readline(), b"some line\n")
        consume.stdout.close()
        self.assertEqual(consume.wait(COMMAND_TIMEOUT_S), 0)
        self.assertEqual(consume.stderr.read(), b"")
        consume.stderr.close()

    def test_bench_reads_back_what_it_wrote(self):
        common = ["--topic", "t", "--records", 20000, "--record-size", 100, "--seed", 5,
                  "--output", "json"]
        wrote = json.loads(self.cli("bench", "produce", "--compression", "lz4", *common).stdout)
        self.assertEqual(wrote["records"], 20000)
        self.assertEqual(wrote["bytes"], 2000000)
        self.assertTrue(wrote["verified"])
        self.assertEqual(set(wrote["latency_us"]), {"p50", "p90", "p99", "p99.9", "max"})
        read = json.loads(self.cli("bench", "consume", *common).stdout)
        self.assertEqual(read["content_hash"], wrote["content_hash"])
        self.assertEqual(read["records"], 20000)
        # The command recognizes its own records, so others between them do no harm.
        self.cli("produce", "t", stdin=b"another's\n")
        again = json.loads(self.cli("bench", "produce", *common).stdout)
        self.assertEqual(again["content_hash"], wrote["content_hash"])
        self.assertIn(b"CORRUPT_MESSAGE", self.cli(
            "bench", "consume", "--topic", "t", "--records", 50000, "--record-size", 100,
            "--seed", 5, code=1).stderr)
        self.cli("bench", "produce", "--topic", "one", "--records", 10)
        self.cli("bench", "produce", "--topic", "one", "--records", 10)
        self.assertIn(b"If 'bench produce' ran more than once", self.cli(
            "bench", "consume", "--topic", "one", "--records", 10, code=1).stderr)

    def test_bench_latency_and_failover_read_back_what_they_wrote(self):
        common = ["--topic", "t", "--record-size", 100, "--output", "json"]
        for seed, pace in ((6, ["--in-flight", 1]), (7, ["--rate", 2000])):
            for extra in ([], ["--end-to-end"]):
                seed += 10
                out = json.loads(self.cli("bench", "latency", "--records", 200, "--warm-up", 20,
                                          "--seed", seed, *pace, *extra, *common).stdout)
                self.assertEqual(out["records"], 220)
                self.assertTrue(out["verified"])
                self.assertGreater(out["ack_us"]["p50"], 0)
                self.assertEqual("end_to_end_us" in out, bool(extra))
                self.assertEqual("late_us" in out, "--rate" in pace)
        out = json.loads(self.cli("bench", "failover", "--rate", 500, "--seconds", 1, "--seed", 8,
                                  *common).stdout)
        self.assertEqual(out["acknowledged"], out["sent"])
        self.assertGreater(out["longest_gap"]["ms"], 0)
        self.assertTrue(out["verified"])
        self.cli("bench", "latency", "--topic", "t", "--rate", 5, "--in-flight", 2, code=2)
        self.assertIn(b"no partition", self.cli("bench", "latency", "--topic", "one",
                                                "--partition", 4, code=1).stderr)


if __name__ == "__main__":
    test_main.main(__name__)
