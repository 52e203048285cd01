// The sources for topics.
import { call } from "./api";
import { intervalForSize } from "./cluster";
import type { TopicSettings, TopicUsage, TopicUsages } from "./messages";
import { rate } from "./series";
import { Source } from "./source";

/** The rates are for each second. */
export type TopicRates = TopicUsage & {
  records: number;
  recordRate?: number;
  receivedRate?: number;
  sentRate?: number;
};
type UsageReading = { at: number; countedBrokers: string; topics: Map<string, TopicRates> };

/** Returns a source for one topic with its partitions, or for all topics. */
export function usageSource(topic = "") {
  return new Source<UsageReading>(async (previous) => {
    const answer = await call<TopicUsages>("GetTopicUsage", { topic });
    const reading: UsageReading = { at: Date.now(), countedBrokers: answer.countedBrokers.join(), topics: new Map() };
    const elapsed = reading.at - (previous?.at ?? 0);
    for (const usage of answer.topics) {
      const before = previous?.topics.get(usage.name);
      const isComplete = before?.silentPartitions === 0 && usage.silentPartitions === 0;
      const trafficBefore = previous?.countedBrokers === reading.countedBrokers ? before?.traffic : undefined;
      reading.topics.set(usage.name, {
        ...usage,
        records: Number(usage.endOffsets) - Number(usage.startOffsets),
        recordRate: isComplete ? rate(before.endOffsets, usage.endOffsets, elapsed) : undefined,
        receivedRate: rate(trafficBefore?.receivedBytes, usage.traffic?.receivedBytes, elapsed),
        sentRate: rate(trafficBefore?.sentBytes, usage.traffic?.sentBytes, elapsed),
      });
    }
    return reading;
  }, intervalForSize);
}

export const allTopicUsage = usageSource();

/** Returns a source for the settings of some topics, by their names. */
export function settingsSource(names: string[]) {
  return new Source(
    async () => {
      // A request without names would describe all topics.
      const topics =
        names.length > 0 ? (await call<{ topics: TopicSettings[] }>("DescribeTopics", { names })).topics : [];
      return new Map(topics.map((topic) => [topic.name, topic]));
    },
    () => 30_000,
  );
}

export const ownSettings = (topic?: TopicSettings) =>
  topic?.configs.filter((setting) => setting.origin === "CONFIG_ORIGIN_TOPIC") ?? [];

export const isCompacted = (topic?: TopicSettings) =>
  topic?.configs.some((setting) => setting.key === "cleanup.policy" && setting.value.includes("compact")) ?? false;

export const isProtected = (topic?: TopicSettings) =>
  topic?.configs.some((setting) => setting.key === "deletion.protection" && setting.value === "true") ?? false;

/** Returns true if a link fills the topic, so that it refuses the records of producers. */
export const isCopy = (topic?: TopicSettings) => topic?.sourceClusterId !== undefined;

export const isInternal = (topic: string) => topic.startsWith("__");
