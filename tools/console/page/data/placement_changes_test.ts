import assert from "assert";
import test from "node:test";
import { cellsByBroker } from "../overview/replica_cells";
import type { Placement } from "./messages";
import { describeChanges } from "./placement_changes";

function placementOf(brokers: number[], partitions: [leader: number, replicas: number[], isr: number[]][]): Placement {
  return {
    version: "",
    brokers: brokers.map((brokerId) => ({ brokerId, endpoint: "", rack: "" })),
    topics: [
      {
        name: "t",
        topicId: "id",
        partitions: partitions.map(([leader, replicas, isr], partition) => ({ partition, leader, replicas, isr })),
      },
    ],
    moves: [],
  };
}

const before = placementOf(
  [1, 2, 3],
  [
    [1, [1, 2], [1, 2]],
    [1, [1], [1]],
    [2, [2], [2]],
  ],
);
const after = placementOf(
  [2, 3],
  [
    [2, [1, 2], [2]],
    [-1, [1], []],
    [2, [2, 3], [2]],
  ],
);

test("a failover and a move become sentences", () => {
  assert.deepEqual(describeChanges(before, after).texts, [
    "Broker 2 became the leader of t-0.",
    "No broker leads t-1.",
    "Broker 3 got a replica of t-2.",
    "Broker 1 went down.",
  ]);
  assert.deepEqual(describeChanges(after, after), { changed: new Set(), texts: [] });
});

test("the map shows the state of each replica", () => {
  const cells = cellsByBroker({ ...after, moves: [{ topic: "t", partition: 2, adding: [3], removing: [2] }] });
  assert.deepEqual(
    [1, 2, 3].map((broker) => cells.get(broker)!.map((cell) => cell.kind)),
    [["behind", "offline"], ["leader", "leader"], ["arriving"]],
  );
});
