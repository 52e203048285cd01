// Decides how the map shows each replica.
import type { Partition, Placement } from "../data/messages";

export const CELL_KINDS = {
  leader: "Leader",
  follower: "In sync",
  behind: "Not in sync",
  arriving: "Moving here",
  leaving: "Moving away",
  offline: "No leader",
};
export type CellKind = keyof typeof CELL_KINDS;
export type Cell = { key: string; topic: string; partition: Partition; kind: CellKind };

/** Returns the replicas of each broker, in the order of the topics. An empty `onlyTopic` selects all. */
export function cellsByBroker(placement: Placement, onlyTopic = "") {
  const moves = new Map(placement.moves.map((move) => [`${move.topic}/${move.partition}`, move]));
  const cells = new Map<number, Cell[]>();
  for (const { name: topic, partitions } of placement.topics) {
    for (const partition of !onlyTopic || topic === onlyTopic ? partitions : []) {
      const key = `${topic}/${partition.partition}`;
      const kindOn = (broker: number): CellKind => {
        if (partition.leader < 0) return "offline";
        if (moves.get(key)?.adding.includes(broker)) return "arriving";
        if (partition.leader === broker) return "leader";
        if (!partition.isr.includes(broker)) return "behind";
        return moves.get(key)?.removing.includes(broker) ? "leaving" : "follower";
      };
      for (const broker of partition.replicas) {
        if (!cells.has(broker)) cells.set(broker, []);
        cells.get(broker)!.push({ key, topic, partition, kind: kindOn(broker) });
      }
    }
  }
  return cells;
}
