import assert from "assert";
import test from "node:test";
import { newOffsetOf, undoCommands, withoutSkips } from "./reset_plan";

const answer = (offset: string) => ({ topic: "t", partition: 0, offset, logStartOffset: "10", highWatermark: "50" });

test("a time after the last record leads to the end", () => {
  assert.deepEqual(
    ["20", "-1"].map((offset) => newOffsetOf(answer(offset), { kind: "time", ms: 1 }).offset),
    [20, 50],
  );
});

test("an offset must be in the log", () => {
  assert.equal(newOffsetOf(answer("50"), { kind: "offset", offset: 10 }).offset, 10);
  for (const offset of [9, 51])
    assert.throws(() => newOffsetOf(answer("50"), { kind: "offset", offset }), /from 10 to 50/);
});

test("a partition keeps a lower offset, and one without an offset starts at its beginning", () => {
  const plan = [0, 1, 2].map((partition) => ({ topic: "t", partition, offset: 30, logStart: partition * 5 }));
  const partitions = [
    { topic: "t", partition: 0, committed: "0" },
    { topic: "t", partition: 1, committed: "40" },
    { topic: "t", partition: 2 },
  ];
  assert.deepEqual(
    withoutSkips(plan, partitions).map((row) => row.offset),
    [0, 30, 10],
  );
});

test("the undo restores the old offsets and deletes the new ones", () => {
  const plan = [0, 1, 2].map((partition) => ({ topic: "t", partition, offset: 30, logStart: 0 }));
  const partitions = [
    { topic: "t", partition: 0, committed: "0" },
    { topic: "t", partition: 1, committed: "30" },
    { topic: "t", partition: 2 },
  ];
  assert.deepEqual(undoCommands("g", plan, partitions), [
    "conclave offsets set g t --to 0:0",
    "conclave offsets delete g t --partition 2",
  ]);
});
