// Runs searches against the cluster. Each run has limits, and ends when its signal is aborted.
import { ApiError, call, hasFailed, sleep } from "../data/api";
import type { OffsetRange, OffsetResult, ReadResponse } from "../data/messages";
import { hasFilter, Query } from "./query";
import { RecordSearch, Row } from "./record_search";

export const PAGE_RECORDS = 50;
export const RUN_LIMITS = { ms: 20_000, bytes: 512 << 20 };
const PREVIEW_BYTES = 2048;
const FULL_RECORD_BYTES = 2 << 20;

export type Failure = { partition: number; error: ApiError };

/** Returns the offsets that a query covers in each partition, and the partitions that did not answer. */
export async function findRanges(topic: string, partitions: number[], query: Query, signal: AbortSignal) {
  const place =
    query.start === "time"
      ? { spec: "OFFSET_SPEC_TIMESTAMP", timestampMs: query.at }
      : { spec: "OFFSET_SPEC_EARLIEST" };
  const request = {
    partitions: partitions.map((partition) => ({ topic, partition, ...place })),
    readCommitted: !query.uncommitted,
  };
  const ranges: OffsetRange[] = [];
  const failures: Failure[] = [];
  for (const result of (await call<{ partitions: OffsetResult[] }>("ListOffsets", request, signal)).partitions) {
    const { partition, error, offset } = result;
    if (hasFailed(error)) {
      failures.push({ partition, error: new ApiError(error.code, error.message) });
      continue;
    }
    const end = query.uncommitted ? result.highWatermark : (result.lastStableOffset ?? result.highWatermark);
    const begin =
      Number(offset) < 0 ? end : query.start === "offset" && Number(query.at) > Number(offset) ? query.at : offset;
    ranges.push({ partition, begin, end, window: String(hasFilter(query) ? 1000 : PAGE_RECORDS) });
  }
  return { ranges, failures };
}

/** `signal` returns the signal of the present run, because a search can be stopped and continued. */
export function newSearch(topic: string, ranges: OffsetRange[], query: Query, signal: () => AbortSignal) {
  const backward = query.start === "newest" || query.start === "live";
  const { key, header, contains, field } = query;
  const request = {
    topic,
    backward,
    key,
    header,
    contains,
    field,
    uncommitted: !!query.uncommitted,
    maxFieldBytes: PREVIEW_BYTES,
  };
  return new RecordSearch(ranges, backward, hasFilter(query), (step) =>
    call<ReadResponse>("ReadRecords", { ...request, ...step }, signal()),
  );
}

/** Takes steps until the search has `wanted` matches or a limit is reached. Throws a denial. */
export async function runSearch(search: RecordSearch, wanted: number, limitMs: number, onStep: () => void) {
  const endAt = Date.now() + limitMs;
  const maxBytes = search.fetchedBytes + RUN_LIMITS.bytes;
  // A few retries bridge the change of a leader.
  for (
    let idleSteps = 0;
    !search.isComplete(wanted) && idleSteps < 5 && Date.now() < endAt && search.fetchedBytes < maxBytes;
  ) {
    idleSteps = (await search.step(wanted)) ? 0 : idleSteps + 1;
    const denial = search.failures.find((failure) => failure.error.isDenial);
    if (denial) throw denial.error;
    onStep();
    if (idleSteps > 1) await sleep(400);
  }
}

/** Reads a record again that the list has only in a shortened form. */
export async function readWholeRecord(topic: string, row: Row, signal: AbortSignal): Promise<Row> {
  const ranges = [{ partition: row.partition, begin: row.record.offset, end: String(Number(row.record.offset) + 1) }];
  const request = {
    topic,
    ranges,
    uncommitted: true,
    maxRecords: 1,
    maxFieldBytes: FULL_RECORD_BYTES,
    maxFetchBytes: 1,
  };
  const [{ error, records }] = (await call<ReadResponse>("ReadRecords", request, signal)).ranges;
  if (hasFailed(error)) throw new ApiError(error.code, error.message);
  if (records.length === 0)
    throw new ApiError(
      "RESOURCE_NOT_FOUND",
      "the record has been deleted meanwhile, so the page has only its beginning",
    );
  return { ...row, ...records[0] };
}
