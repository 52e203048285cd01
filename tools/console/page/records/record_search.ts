// Merges the records of several partitions by time, and decides which partitions must be read next.
import { ApiError, hasFailed } from "../data/api";
import type { FoundRecord, OffsetRange, RangeResult, ReadResponse } from "../data/messages";
import { sum } from "../data/series";

export interface Row extends FoundRecord {
  partition: number;
  /** The place in the order of the search. It follows the timestamps, but never contradicts the offsets. */
  rank: number;
}

interface Cursor {
  range: OffsetRange;
  /** No unread record of the range has a lower rank. */
  rank: number;
  error?: ApiError;
}

/** The limits of one step; see ReadRecordsRequest. */
export type Step = { ranges: OffsetRange[]; maxRecords: number; maxFetchBytes: number };

const MAX_RANGES = 128;
const lengthOf = (range: OffsetRange) => Math.max(0, Number(range.end) - Number(range.begin));

export class RecordSearch {
  /** The matches so far, in order. Only the first `wanted` ones are certain to keep their place. */
  rows: Row[] = [];
  fetchedBytes = 0;
  /** Describes the records that the search could not read. */
  readonly unreadable = new Set<string>();
  /** The number of offsets in all ranges. */
  readonly total: number;
  private cursors: Cursor[];

  /** `isSelective` says that a filter rejects most records, so that large steps are worth their cost. */
  constructor(
    ranges: OffsetRange[],
    private isBackward: boolean,
    private isSelective: boolean,
    private read: (step: Step) => Promise<ReadResponse>,
  ) {
    this.cursors = ranges.map((range) => ({ range, rank: -Infinity }));
    this.total = this.remaining;
  }

  /** The number of offsets that have not been searched. */
  get remaining() {
    return sum(this.cursors.map((cursor) => lengthOf(cursor.range)));
  }

  /** The partitions whose last step has failed. */
  get failures() {
    return this.cursors.flatMap(({ range, error }) => (error ? [{ partition: range.partition, error }] : []));
  }

  /** Returns true if no unread record can be among the first `wanted` matches. */
  isComplete(wanted: number) {
    return this.openCursors(wanted).length === 0;
  }

  /** Reads once from the partitions that need it most. Returns false if that has changed nothing. */
  async step(wanted: number) {
    const open = this.openCursors(wanted);
    // A partition without a leader must not slow down the others.
    const working = open.filter((cursor) => !cursor.error);
    const cursors = (working.length > 0 ? working : open).slice(0, MAX_RANGES);
    const before = JSON.stringify(cursors.map((cursor) => cursor.range));
    const response = await this.read({
      ranges: cursors.map((cursor) => cursor.range),
      maxRecords: Math.max(4, Math.min(wanted, 200, Math.ceil(400 / cursors.length))),
      maxFetchBytes: Math.min(8 << 20, cursors.length * (this.isSelective ? 2 << 20 : 256 << 10)),
    });
    this.fetchedBytes += Number(response.fetchedBytes);
    const added = cursors.flatMap((cursor, index) => this.advance(cursor, response.ranges[index]));
    // The sort is stable, so records with the same time keep their order.
    this.rows = [...this.rows, ...added].sort((a, b) => a.rank - b.rank);
    return JSON.stringify(cursors.map((cursor) => cursor.range)) !== before;
  }

  private openCursors(wanted: number) {
    const limit = this.rows[wanted - 1]?.rank ?? Infinity;
    return this.cursors
      .filter((cursor) => lengthOf(cursor.range) > 0 && cursor.rank < limit)
      .sort((a, b) => a.rank - b.rank || 0);
  }

  private advance(cursor: Cursor, result: RangeResult): Row[] {
    const ranks = [...result.records.map((found) => found.record.timestampMs), result.reachedTimestampMs ?? []]
      .flat()
      .map((ms) => (this.isBackward ? -ms : +ms));
    // A late record takes the time of the records before it in its log. Otherwise it would hide them.
    for (let at = ranks.length - 2; at >= 0 && this.isBackward; at--) ranks[at] = Math.min(ranks[at], ranks[at + 1]);
    ranks.forEach((rank, at) => (ranks[at] = cursor.rank = Math.max(cursor.rank, rank)));
    cursor.range = result.rest;
    cursor.error = hasFailed(result.error) ? new ApiError(result.error.code, result.error.message) : undefined;
    if (result.unreadable) this.unreadable.add(result.unreadable);
    return result.records.map((found, at) => ({ ...found, partition: cursor.range.partition, rank: ranks[at] }));
  }
}
