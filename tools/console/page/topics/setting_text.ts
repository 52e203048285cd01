import type { TopicRates } from "../data/topics";
import { duration, number, size, UNKNOWN } from "../text/format";

/** Returns the value of a setting with a unit, such as "7 d" for retention.ms=604800000. */
export function settingText(key: string, value: string) {
  const format = key.endsWith(".ms") ? duration : key.endsWith(".bytes") ? size : undefined;
  if (!format || !/^-?\d+$/.test(value)) return value;
  return value === "-1" || value.length > 16 ? "unlimited" : format(value);
}

const UNITS: Record<string, [string, number][]> = {
  ms: [
    ["d", 86_400_000],
    ["h", 3_600_000],
    ["m", 60_000],
    ["s", 1000],
  ],
  bytes: [
    ["GiB", 2 ** 30],
    ["MiB", 2 ** 20],
    ["KiB", 2 ** 10],
  ],
};
const unitsOf = (key: string) => UNITS[key.split(".").pop()!];

/** Returns exactly the same value in the shortest form that the cluster accepts, such as "7d". */
export function toSettingInput(key: string, value: string) {
  const unit = /^[1-9]\d{0,14}$/.test(value) && unitsOf(key)?.find(([, factor]) => Number(value) % factor === 0);
  return unit ? `${Number(value) / unit[1]}${unit[0]}` : value;
}

/** Also accepts the forms that the page shows, such as "5 min" and "unlimited". */
export function fromSettingInput(key: string, input: string) {
  return unitsOf(key)
    ? input
        .replace(/(\d)\s+(?=[a-z])/i, "$1")
        .trim()
        .replace(/min$/, "m")
        .replace(/^unlimited$/, "-1")
    : input.trim();
}

/** Corrects the case of a topic setting's value. All choices except the timestamp types are in lower case. */
export function withCaseOfChoice(value: string) {
  if (!/^[a-z][a-z\d,]*$/i.test(value)) return value;
  const lower = value.toLowerCase();
  return ["CreateTime", "LogAppendTime"].find((choice) => choice.toLowerCase() === lower) ?? lower;
}

/** Marks a number of records that is not exact, as `conclave topic list` does. */
export function recordCountText(usage: TopicRates | undefined, partitions: number, isCompacted: boolean) {
  if (!usage || usage.silentPartitions >= partitions) return UNKNOWN;
  const mayBeLess = isCompacted && usage.records > 0;
  return (usage.silentPartitions > 0 ? (mayBeLess ? "~ " : "≥ ") : mayBeLess ? "≤ " : "") + number(usage.records);
}
