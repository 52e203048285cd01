import type { Move, Partition } from "../data/messages";
import { Badge } from "../parts/basics";
import { number } from "../text/format";

/** Counts the partitions with a problem. `moves` are those of the same topic; their new replicas are no problem. */
export function problemsOf(partitions: Partition[], moves: Move[]) {
  const lacksReplica = ({ partition, replicas, isr }: Partition) =>
    replicas.some(
      (broker) =>
        !isr.includes(broker) && !moves.some((move) => move.partition === partition && move.adding.includes(broker)),
    );
  return {
    offline: partitions.filter((partition) => partition.leader < 0).length,
    underReplicated: partitions.filter(lacksReplica).length,
    moving: moves.filter((move) => partitions.some(({ partition }) => partition === move.partition)).length,
  };
}

export function HealthBadge({ partitions, moves }: { partitions: Partition[]; moves: Move[] }) {
  const { offline, underReplicated, moving } = problemsOf(partitions, moves);
  const text = (count: number, alone: string) =>
    partitions.length === 1 ? alone : `${number(count)} ${alone.toLowerCase()}`;
  if (offline > 0) return <Badge tone="bad">{text(offline, "Offline")}</Badge>;
  if (underReplicated > 0) return <Badge tone="warning">{text(underReplicated, "Under-replicated")}</Badge>;
  return moving > 0 ? <Badge tone="accent">{text(moving, "Moving")}</Badge> : <Badge tone="good">Healthy</Badge>;
}
