import assert from "assert";
import test from "node:test";
import { dateTime, duration, ranges, sentence, size } from "./format";

test("sizes and durations get fitting units", () => {
  assert.deepEqual([0, 1023, 1536, 5 * 2 ** 30, undefined].map(size), ["0 B", "1,023 B", "1.5 KiB", "5 GiB", "–"]);
  assert.deepEqual([0.25, 1500, 59_600, 3_660_000, 604_800_000].map(duration), [
    "0.3 ms",
    "1.5 s",
    "1 min",
    "1 h 1 min",
    "7 d",
  ]);
});

test("any timestamp has a text", () =>
  assert.deepEqual([-1, "9000000000000000000"].map(dateTime), ["–", "9000000000000000000 ms"]));

test("numbers are joined into ranges", () => assert.equal(ranges([7, 0, 2, 1, 10, 11]), "0–2, 7, 10–11"));

test("a sentence does not change the name of a setting", () => {
  assert.deepEqual(["broker 1 is down", "retention.ms is too low."].map(sentence), [
    "Broker 1 is down.",
    "retention.ms is too low.",
  ]);
});
