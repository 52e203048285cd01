// Finds the new offsets of a group. The dialog shows them, and then commits exactly these.
import { ApiError, call, checkItems, hasFailed } from "../data/api";
import type { ItemError, OffsetResult, PartitionLag } from "../data/messages";
import { command } from "../text/command";
import { counted, sentence } from "../text/format";

export type Target = { kind: "beginning" | "end" } | { kind: "time"; ms: number } | { kind: "offset"; offset: number };
/** The id makes sure that an offset never goes to a later topic with the same name. */
export type PartitionName = { topic: string; topicId?: string; partition: number };
export type NewOffset = PartitionName & { offset: number; logStart: number };

/** Follows the rules of `conclave offsets set`. Throws an error if an offset is outside a log. */
export function newOffsetOf(result: OffsetResult, target: Target): NewOffset {
  const { topic, partition } = result;
  const [found, logStart, end] = [result.offset, result.logStartOffset, result.highWatermark].map(Number);
  // If no record is that new, the group continues with the next record that arrives.
  const offset = target.kind === "offset" ? target.offset : found < 0 ? end : found;
  if (offset < logStart || offset > end) {
    throw new ApiError(
      "OFFSET_OUT_OF_RANGE",
      `partition ${partition} of ${topic} has the offsets from ${logStart} to ${end}; use an offset in this range, or choose another partition`,
    );
  }
  return { topic, partition, offset, logStart };
}

/** Keeps each committed offset that is lower than the new one, like `conclave offsets set --no-skip`. A partition without one starts at its beginning. */
export function withoutSkips(plan: NewOffset[], partitions: PartitionLag[]) {
  const committed = new Map(partitions.map((row) => [`${row.topic}/${row.partition}`, row.committed]));
  return plan.map((row) => ({
    ...row,
    offset: Math.min(row.offset, Number(committed.get(`${row.topic}/${row.partition}`) ?? row.logStart)),
  }));
}

/** Returns the commands that restore the offsets which a plan changes, like `conclave offsets set` prints them. */
export function undoCommands(group: string, plan: NewOffset[], partitions: PartitionLag[]) {
  const committed = new Map(partitions.map((row) => [`${row.topic}/${row.partition}`, Number(row.committed ?? -1)]));
  const before = (row: NewOffset) => committed.get(`${row.topic}/${row.partition}`) ?? -1;
  return [...new Set(plan.map((row) => row.topic))].flatMap((topic) => {
    const changed = plan.filter((row) => row.topic === topic && before(row) !== row.offset);
    const to = changed.filter((row) => before(row) >= 0).map((row) => `${row.partition}:${before(row)}`);
    const partition = changed.filter((row) => before(row) < 0).map((row) => String(row.partition));
    return [
      ...(to.length > 0 ? [command("offsets set", [group, topic], { to: to.join() })] : []),
      ...(partition.length > 0 ? [command("offsets delete", [group, topic], { partition })] : []),
    ];
  });
}

export async function planReset(partitions: PartitionName[], target: Target, signal: AbortSignal) {
  const place =
    target.kind === "time"
      ? { spec: "OFFSET_SPEC_TIMESTAMP", timestampMs: target.ms }
      : { spec: target.kind === "beginning" ? "OFFSET_SPEC_EARLIEST" : "OFFSET_SPEC_LATEST" };
  const request = { partitions: partitions.map((name) => ({ ...name, ...place })) };
  const results = (await call<{ partitions: OffsetResult[] }>("ListOffsets", request, signal)).partitions;
  checkItems(results.map((result) => result.error));
  return results.map((result, index) => ({ ...newOffsetOf(result, target), ...partitions[index] }));
}

/** Returns the message for the user. */
export async function commitPlan(group: string, plan: NewOffset[]) {
  const offsets = plan.map(({ topic, topicId, partition, offset }) => ({
    topic,
    topicId,
    partition,
    offset,
    leaderEpoch: -1,
  }));
  const results = (await call<{ offsets: { error?: ItemError }[] }>("SetOffsets", { group, offsets })).offsets;
  const errors = results.map((result) => result.error).filter(hasFailed);
  const reset = `The offsets of ${counted(offsets.length - errors.length, "partition")} were reset.`;
  if (errors.length === 0) return `${reset} Start the consumers of ${group} to continue there.`;
  throw new ApiError(
    errors[0].code,
    `${sentence(errors[0].message)} ${errors.length < offsets.length ? reset : "Nothing was changed."}`,
  );
}
