// Formats numbers and times. A value that is unknown becomes a dash.

type Value = number | string | undefined | null;
export const UNKNOWN = "–";

const known = (format: (value: number) => string) => (value: Value) =>
  value === undefined || value === null ? UNKNOWN : format(Number(value));
const whole = new Intl.NumberFormat("en-US", { maximumFractionDigits: 0 });
const compact = new Intl.NumberFormat("en-US", { notation: "compact", maximumFractionDigits: 1 });
const short = (value: number) => (value < 100 ? String(Number(value.toFixed(1))) : whole.format(value));
const twoDigits = (value: number) => String(value).padStart(2, "0");

export const number = known(whole.format);
export const compactNumber = known(compact.format);
export const perSecond = known((value) => `${short(value)}/s`);
export const counted = (count: number, noun: string) => `${number(count)} ${noun}${count === 1 ? "" : "s"}`;

export const size = known((bytes) => {
  const units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${power === 0 ? whole.format(bytes) : short(bytes / 1024 ** power)} ${units[power]}`;
});
export const byteRate = known((bytes) => `${size(bytes)}/s`);

export const duration = known((ms) => {
  if (ms < 1000) return `${short(ms)} ms`;
  if (ms < 10_000) return `${short(ms / 1000)} s`;
  const seconds = Math.round(ms / 1000);
  const pair = (large: number, largeUnit: string, small: number, smallUnit: string) => {
    const rest = Math.floor((seconds % large) / small);
    return `${number(Math.floor(seconds / large))} ${largeUnit}${rest > 0 ? ` ${rest} ${smallUnit}` : ""}`;
  };
  if (seconds < 60) return `${seconds} s`;
  if (seconds < 3600) return pair(60, "min", 1, "s");
  return seconds < 86400 ? pair(3600, "h", 60, "min") : pair(86400, "d", 3600, "h");
});

/** The local time of day, such as "09:05:00". */
export function clock(ms: number) {
  const date = new Date(ms);
  return [date.getHours(), date.getMinutes(), date.getSeconds()].map(twoDigits).join(":");
}

/** The local date and time. Producers choose timestamps, so it takes any number. */
export const dateTime = known((ms) => {
  const date = new Date(ms);
  if (ms < 0) return UNKNOWN;
  if (Number.isNaN(date.getTime())) return `${ms} ms`;
  return `${date.getFullYear()}-${twoDigits(date.getMonth() + 1)}-${twoDigits(date.getDate())} ${clock(ms)}`;
});

/** Returns the word of an enum's value, such as "in sync" for QUORUM_MEMBER_STATE_IN_SYNC. */
export const enumWords = (value: string, prefix: string) => value.replace(prefix, "").replace(/_/g, " ").toLowerCase();

export const capitalized = (text: string) => text.charAt(0).toUpperCase() + text.slice(1);

/** The messages of the cluster are written for a terminal, without a capital and a full stop. */
export const sentence = (text: string) =>
  (/^[a-z]+[ ,]/.test(text) ? capitalized(text) : text) + (/[.!?]$/.test(text) ? "" : ".");

/** Returns ascending numbers with ranges, such as "0–3, 7". */
export function ranges(numbers: number[]) {
  const sorted = [...numbers].sort((a, b) => a - b);
  const parts: string[] = [];
  for (let first = 0, last = 0; first < sorted.length; first = ++last) {
    while (sorted[last + 1] === sorted[last] + 1) last++;
    parts.push(first === last ? `${sorted[first]}` : `${sorted[first]}–${sorted[last]}`);
  }
  return parts.join(", ");
}

/** Orders names as people do: "topic-9" comes before "topic-10". */
export const compareNames = new Intl.Collator("en", { numeric: true }).compare;
