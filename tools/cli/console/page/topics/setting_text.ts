import type { TopicRates } from "../data/topics";
import { duration, number, size, UNKNOWN } from "../text/format";

/** Returns the value of a setting with a unit, such as "7 d" for retention.ms=604800000. */
export function settingText(key: string, value: string) {
  const format = key.endsWith(".ms") ? duration : key.endsWith(".bytes") ? size : undefined;
  if (!format || !/^-?\d+$/.test(value)) return value;
  return value === "-1" || value.length > 16 ? "unlimited" : format(value);
}

/** Marks a number of records that is not exact, as `conclave topic list` does. */
export function recordCountText(usage: TopicRates | undefined, partitions: number, isCompacted: boolean) {
  if (!usage || usage.silentPartitions >= partitions) return UNKNOWN;
  const mayBeLess = isCompacted && usage.records > 0;
  return (usage.silentPartitions > 0 ? (mayBeLess ? "~ " : "≥ ") : mayBeLess ? "≤ " : "") + number(usage.records);
}
