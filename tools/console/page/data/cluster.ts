// The sources for the state of the cluster as a whole.
import { compareNames } from "../text/format";
import { call } from "./api";
import type { Broker, BrokerState, Health, Placement, Quorum } from "./messages";
import { describeChanges } from "./placement_changes";
import { Point, quantile, rate, sum, withPoint } from "./series";
import { Source } from "./source";

export interface PlacementHistory extends Placement {
  partitionCount: number;
  /** The partitions whose leader or replicas changed last, as "topic/index". */
  changed: Set<string>;
  /** What has happened since the page was opened, the newest first. */
  events: { at: number; text: string }[];
}

/** While the metadata does not change, this request costs the cluster almost nothing. */
export const placement: Source<PlacementHistory> = new Source(
  async (previous) => {
    const answer = await call<Placement>("GetPlacement", { knownVersion: previous?.version });
    if (answer.version === previous?.version) return previous;
    answer.topics.sort((a, b) => compareNames(a.name, b.name));
    const { changed, texts } = describeChanges(previous ?? answer, answer);
    if (previous) refreshAfterChange();
    return {
      ...answer,
      partitionCount: sum(answer.topics.map((topic) => topic.partitions.length)),
      changed: changed.size > 0 || !previous ? changed : previous.changed,
      events: [...texts.map((text) => ({ at: Date.now(), text })), ...(previous?.events ?? [])].slice(0, 5),
    };
  },
  () => 700,
);

function refreshAfterChange() {
  for (const source of Source.active) {
    if ([health, quorum, brokers].includes(source) || source.reading.error?.isDenial) source.refresh();
  }
}

/** The interval for a request whose cost grows with the number of partitions. */
export const intervalForSize = () => Math.min(30_000, Math.max(2000, placement.reading.data?.partitionCount ?? 0));

export const health = new Source(
  () => call<Health>("GetHealth"),
  () => intervalForSize() / 2 + 1000,
);
export const quorum = new Source(
  () => call<Quorum>("DescribeQuorum"),
  () => 2000,
);
export const brokers = new Source(
  () => call<{ brokers: Broker[] }>("DescribeCluster"),
  () => 10_000,
);

export interface TrafficHistory {
  at: number;
  brokers: BrokerState[];
  receivedBytes?: Point[];
  receivedRecords?: Point[];
  sentBytes?: Point[];
  /** These two are in milliseconds. */
  meanAcknowledgement?: Point[];
  slowAcknowledgement?: Point[];
}

type Description = NonNullable<BrokerState["description"]>;

/** Returns the durations of the produce requests between two answers of each broker. */
function acknowledgementTimes(pairs: [Description, Description][]) {
  let bounds: number[] = [];
  const counts: number[] = [];
  let seconds = 0;
  for (const [{ produceDurations: before }, { produceDurations: after }] of pairs) {
    const growth = after?.counts.map((count, bucket) => Number(count) - Number(before?.counts[bucket]));
    // The broker has restarted, or it runs a version without these numbers.
    if (!before || !after || !growth?.every((count) => count >= 0)) continue;
    bounds = after.bounds.map((bound) => bound * 1000);
    growth.forEach((count, bucket) => (counts[bucket] = (counts[bucket] ?? 0) + count));
    seconds += after.sumSeconds - before.sumSeconds;
  }
  return { mean: sum(counts) > 0 ? (seconds * 1000) / sum(counts) : undefined, slow: quantile(0.99, bounds, counts) };
}

/** Adds the present traffic of all brokers, or of one, to the history. */
async function readTraffic(previous?: TrafficHistory, onlyBroker?: number): Promise<TrafficHistory> {
  const all = await call<{ brokers: BrokerState[] }>("GetBrokerStates");
  const states = all.brokers.filter(({ brokerId }) => onlyBroker === undefined || brokerId === onlyBroker);
  const at = Date.now();
  if (!previous) return { at, brokers: states };
  const pairs = states.flatMap(({ brokerId, description }): [Description, Description][] => {
    const before = previous.brokers.find((broker) => broker.brokerId === brokerId)?.description;
    return before && description ? [[before, description]] : [];
  });
  const extend = (counter: "receivedBytes" | "receivedRecords" | "sentBytes") => {
    const rates = pairs.map(([before, after]) =>
      rate(before.traffic[0][counter], after.traffic[0][counter], at - previous.at),
    );
    return withPoint(previous[counter], at, rates.some((each) => each !== undefined) ? sum(rates) : null);
  };
  const times = acknowledgementTimes(pairs);
  return {
    at,
    brokers: states,
    receivedBytes: extend("receivedBytes"),
    receivedRecords: extend("receivedRecords"),
    sentBytes: extend("sentBytes"),
    meanAcknowledgement: withPoint(previous.meanAcknowledgement, at, times.mean),
    slowAcknowledgement: withPoint(previous.slowAcknowledgement, at, times.slow),
  };
}

export const traffic = new Source<TrafficHistory>(
  (previous) => readTraffic(previous),
  () => 2000,
);
export const brokerTraffic = (id: number) =>
  new Source<TrafficHistory>(
    (previous) => readTraffic(previous, id),
    () => 2000,
  );
