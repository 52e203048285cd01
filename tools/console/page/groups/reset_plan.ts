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

export async function planReset({ partitions, target, noSkip }: Reset, lags: PartitionLag[], signal: AbortSignal) {
  const committed = new Map(lags.map((it) => [`${it.topic}/${it.partition}`, it.committed && Number(it.committed)]));
  const rows = partitions.map((row) => ({ ...row, committed: committed.get(`${row.topic}/${row.partition}`) }));
  const request = { partitions: rows, target, noSkip };
  const results = (await call<{ partitions: OffsetResult[] }>("ListResetOffsets", request, signal)).partitions;
  checkItems(results.map((result) => result.error));
  return results.map(({ offset, logStartOffset, leaderEpoch }, index) => {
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
