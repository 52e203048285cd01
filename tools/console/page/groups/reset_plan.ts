// Asks the server for the new offsets of a group. The dialog shows them, and then commits exactly these.
import { ApiError, call, checkItems, hasFailed } from "../data/api";
import type { ItemError, OffsetResult, PartitionLag } from "../data/messages";
import { command } from "../text/command";
import { counted, sentence } from "../text/format";

export type Target = { kind: "beginning" | "end" } | { kind: "time"; ms: number } | { kind: "offset"; offset: number };
/** The id makes sure that an offset never goes to a later topic with the same name. */
export type PartitionName = { topic: string; topicId?: string; partition: number };
export type Reset = { partitions: PartitionName[]; target: Target; noSkip: boolean };
export type NewOffset = PartitionName & { offset: number; logStart: number; leaderEpoch?: number };

function lookUp(lags: PartitionLag[]) {
  const byName = new Map(lags.map((row) => [`${row.topic}/${row.partition}`, row]));
  return (row: PartitionName) => byName.get(`${row.topic}/${row.partition}`);
}

/** Returns the commands that restore the offsets which a plan changes, like `conclave offsets set` prints them. */
export function undoCommands(group: string, plan: NewOffset[], partitions: PartitionLag[]) {
  const lagOf = lookUp(partitions);
  const before = (row: NewOffset) => Number(lagOf(row)?.committed ?? -1);
  const epochOf = (row: NewOffset) => lagOf(row)?.leaderEpoch;
  const position = (row: NewOffset) =>
    `${row.partition}:${before(row)}${epochOf(row) === undefined ? "" : `@${epochOf(row)}`}`;
  const changes = (row: NewOffset) =>
    before(row) !== row.offset || (epochOf(row) ?? row.leaderEpoch) !== row.leaderEpoch;
  return [...new Set(plan.map((row) => row.topic))].flatMap((topic) => {
    const changed = plan.filter((row) => row.topic === topic && changes(row));
    const to = changed.filter((row) => before(row) >= 0).map(position);
    const partition = changed.filter((row) => before(row) < 0).map((row) => String(row.partition));
    return [
      ...(to.length > 0 ? [command("offsets set", [group, topic], { to: to.join() })] : []),
      ...(partition.length > 0 ? [command("offsets delete", [group, topic], { partition })] : []),
    ];
  });
}

export async function planReset({ partitions, target, noSkip }: Reset, lags: PartitionLag[], signal: AbortSignal) {
  const lagOf = lookUp(lags);
  const rows = partitions.map((row) => {
    const committed = lagOf(row)?.committed;
    return { ...row, committed: committed && Number(committed) };
  });
  const request = { partitions: rows, target, noSkip };
  const results = (await call<{ partitions: OffsetResult[] }>("ListResetOffsets", request, signal)).partitions;
  checkItems(results.map((result) => result.error));
  return results.map(({ offset, logStartOffset, leaderEpoch: current }, index) => {
    // The group needs its old leader epoch to notice that the log was truncated.
    const leaderEpoch = (noSkip ? lagOf(partitions[index])?.leaderEpoch : undefined) ?? current;
    return { ...partitions[index], offset: Number(offset), logStart: Number(logStartOffset), leaderEpoch };
  });
}

/** Returns the message for the user. */
export async function commitPlan(group: string, plan: NewOffset[]) {
  const offsets = plan.map(({ logStart, ...commit }) => commit);
  const results = (await call<{ offsets: { error?: ItemError }[] }>("SetOffsets", { group, offsets })).offsets;
  const errors = results.map((result) => result.error).filter(hasFailed);
  const reset = `The offsets of ${counted(offsets.length - errors.length, "partition")} were reset.`;
  if (errors.length === 0) return `${reset} Start the consumers of ${group} to continue there.`;
  throw new ApiError(
    errors[0].code,
    `${sentence(errors[0].message)} ${errors.length < offsets.length ? reset : "Nothing was changed."}`,
  );
}
