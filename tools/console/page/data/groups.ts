// The sources for consumer groups.
import { call } from "./api";
import { intervalForSize } from "./cluster";
import type { GroupDetails, GroupSummary } from "./messages";
import { Point, sum, withPoint } from "./series";
import { Source } from "./source";

/** A lag without some partitions would look like progress, so a chart leaves it out. */
const lagOf = (group: GroupSummary) => (group.lag === undefined || group.isLagPartial ? null : Number(group.lag));

interface GroupsReading {
  groups: GroupSummary[];
  problems: string[];
  totalLag: Point[];
  lags: Map<string, Point[]>;
}

export const allGroups = new Source<GroupsReading>(async (previous) => {
  const { groups, problems } = await call<{ groups: GroupSummary[]; problems: string[] }>("ListGroups");
  const at = Date.now();
  const isComplete = problems.length === 0 && !groups.some((group) => group.isLagPartial);
  return {
    groups,
    problems,
    totalLag: withPoint(previous?.totalLag, at, isComplete ? sum(groups.map((group) => lagOf(group) ?? 0)) : null),
    lags: new Map(groups.map((group) => [group.name, withPoint(previous?.lags.get(group.name), at, lagOf(group))])),
  };
}, intervalForSize);

export interface GroupReading extends GroupDetails {
  lag: Point[];
  /** The last minute of each partition, by "topic/index". */
  lags: Map<string, Point[]>;
}

export function groupSource(group: string) {
  const source: Source<GroupReading> = new Source(
    async (previous) => {
      const details = await call<GroupDetails>("DescribeGroup", { group });
      const at = Date.now();
      const lags = new Map<string, Point[]>();
      for (const { topic, partition, lag } of details.partitions) {
        const key = `${topic}/${partition}`;
        lags.set(key, withPoint(previous?.lags.get(key)?.slice(-30), at, lag === undefined ? null : Number(lag)));
      }
      const earlier = previous?.lag ?? allGroups.reading.data?.lags.get(group);
      return { ...details, lags, lag: withPoint(earlier, at, lagOf(details.summary)) };
    },
    // The lag in time costs a read from the disk for each partition.
    () => Math.min(15_000, 2000 + 10 * (source.reading.data?.partitions.length ?? 0)),
  );
  return source;
}
