import assert from "assert";
import test from "node:test";
import { undoCommands } from "./reset_plan";

test("the undo restores the old offsets and deletes the new ones", () => {
  const plan = [0, 1, 2].map((partition) => ({ topic: "t", partition, offset: 30, logStart: 0 }));
  const partitions = [
    { topic: "t", partition: 0, committed: "0", leaderEpoch: 3 },
    { topic: "t", partition: 1, committed: "30" },
    { topic: "t", partition: 2 },
  ];
  assert.deepEqual(undoCommands("g", plan, partitions), [
    "conclave offsets set g t --to 0:0@3",
    "conclave offsets delete g t --partition 2",
  ]);
});
