// Describes what has happened between two versions of the metadata.
import { counted } from "../text/format";
import type { Partition, Placement } from "./messages";

/** Returns a sentence for each kind of change of a partition, with "#" in place of the partitions. */
function changesOf(before: Partition, after: Partition): string[] {
  const added = after.replicas.filter((broker) => !before.replicas.includes(broker));
  const removed = before.replicas.filter((broker) => !after.replicas.includes(broker));
  const newLeader = after.leader < 0 ? "No broker leads #." : `Broker ${after.leader} became the leader of #.`;
  return [
    ...(before.leader === after.leader ? [] : [newLeader]),
    ...added.map((broker) => `Broker ${broker} got a replica of #.`),
    ...removed.map((broker) => `Broker ${broker} gave up its replica of #.`),
  ];
}

export function describeChanges(before: Placement, after: Placement) {
  const oldTopics = new Map(before.topics.map((topic) => [topic.topicId, topic]));
  const changed = new Set<string>();
  const partitionsByChange = new Map<string, string[]>();
  for (const topic of after.topics) {
    for (const partition of topic.partitions) {
      const old = oldTopics.get(topic.topicId)?.partitions[partition.partition];
      for (const change of old ? changesOf(old, partition) : []) {
        changed.add(`${topic.name}/${partition.partition}`);
        if (!partitionsByChange.has(change)) partitionsByChange.set(change, []);
        partitionsByChange.get(change)!.push(`${topic.name}-${partition.partition}`);
      }
    }
  }
  const onlyIn = (one: Placement, other: Placement) =>
    one.brokers
      .map((broker) => broker.brokerId)
      .filter((id) => !other.brokers.some((broker) => broker.brokerId === id));
  const texts = [
    ...[...partitionsByChange].map(([change, names]) =>
      change.replace("#", names.length === 1 ? names[0] : counted(names.length, "partition")),
    ),
    ...onlyIn(before, after).map((id) => `Broker ${id} went down.`),
    ...onlyIn(after, before).map((id) => `Broker ${id} became active.`),
  ];
  return { changed, texts };
}
