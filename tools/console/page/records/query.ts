// What the user wants to see of a topic. All of it is in the URL.
import { command } from "../text/command";

export const STARTS = {
  newest: "Newest first",
  live: "Live",
  oldest: "Oldest first",
  time: "From a time",
  offset: "From an offset",
};
export type Start = keyof typeof STARTS;

/** Empty texts are not set. */
export type Query = {
  start: Start;
  /** For the start "time", milliseconds since 1970. For "offset", the offset. */
  at: string;
  partition: string;
  key: string;
  header: string;
  contains: string;
  field: string;
  uncommitted: string;
};

export function queryOf(parameters: URLSearchParams): Query {
  const text = (name: string) => parameters.get(name) ?? "";
  const digits = (name: string) => (/^\d{1,15}$/.test(text(name)) ? text(name) : "");
  const start = Object.keys(STARTS).includes(text("start")) ? (text("start") as Start) : "newest";
  const at = start === "time" || start === "offset" ? digits("at") || "0" : "";
  return {
    start,
    at,
    partition: digits("partition"),
    key: text("key"),
    header: text("header"),
    contains: text("contains"),
    field: text("field"),
    uncommitted: text("uncommitted"),
  };
}

export const hasFilter = (query: Pick<Query, "key" | "header" | "contains" | "field">) =>
  !!(query.key || query.header || query.contains || query.field);

export function consumeCommand(topic: string, query: Query, schemaRegistry: string) {
  const { partition, key, header, contains, field } = query;
  const whole = { "from-beginning": true, "exit-at-end": true };
  const start = {
    // --tail would search only the last records.
    newest: hasFilter(query) ? whole : { tail: 50 },
    live: { tail: 50, follow: true },
    oldest: whole,
    time: { since: new Date(Number(query.at)).toISOString().replace(".000Z", "Z"), "exit-at-end": true },
    offset: { offset: query.at, "exit-at-end": true },
  }[query.start];
  return command("consume", [topic], {
    partition,
    ...start,
    key,
    header,
    contains,
    field,
    uncommitted: !!query.uncommitted,
    "schema-registry": schemaRegistry,
  });
}
