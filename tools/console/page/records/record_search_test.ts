import assert from "assert";
import test from "node:test";
import { RecordSearch, Step } from "./record_search";

/** Searches logs with these timestamps from their ends, two records in each step. */
function searchOf(logs: number[][], failing = -1) {
  const read = async ({ ranges }: Step) => ({
    fetchedBytes: "1",
    ranges: ranges.map((range) => {
      if (range.partition === failing)
        return { rest: range, records: [], unreadable: "", error: { code: "LEADER_NOT_AVAILABLE", message: "" } };
      const offsets = [1, 2].map((back) => Number(range.end) - back).filter((offset) => offset >= 0);
      const records = offsets.map((offset) => ({
        record: { offset: String(offset), timestampMs: String(logs[range.partition][offset]), headers: [] },
        valueBytes: "0",
        isShortened: false,
      }));
      return { rest: { ...range, end: String(offsets[offsets.length - 1]) }, records, unreadable: "" };
    }),
  });
  return new RecordSearch(
    logs.map((log, partition) => ({ partition, begin: "0", end: String(log.length), window: "2" })),
    true,
    false,
    read,
  );
}

async function timestamps(search: RecordSearch, wanted: number) {
  while (!search.isComplete(wanted) && ((await search.step(wanted)) || (await search.step(wanted))));
  return search.rows.slice(0, wanted).map((row) => Number(row.record.timestampMs));
}

test("the newest records of all partitions come first, and older ones stay unread", async () => {
  const search = searchOf([[1, 2, 3, 4, 5, 6], [10, 11, 12, 13, 14], []]);
  assert.deepEqual(await timestamps(search, 4), [14, 13, 12, 11]);
  assert.equal(search.remaining, 5);
  assert.deepEqual(await timestamps(search, 99), [14, 13, 12, 11, 10, 6, 5, 4, 3, 2, 1]);
});

test("the records of a partition stay in the order of their offsets", async () => {
  assert.deepEqual(await timestamps(searchOf([[9, 1, 5], [4]]), 9), [5, 4, 1, 9]);
});

test("a late record does not hide its partition", async () => {
  assert.deepEqual(
    await timestamps(
      searchOf([
        [8, 9, 1],
        [4, 5],
      ]),
      3,
    ),
    [1, 9, 8],
  );
});

test("a failing partition leaves the search incomplete", async () => {
  const search = searchOf([[1, 2, 3], [7]], 1);
  assert.deepEqual(await timestamps(search, 9), [3, 2, 1]);
  assert.equal(search.isComplete(9), false);
  assert.deepEqual(
    search.failures.map((failure) => failure.partition),
    [1],
  );
});
