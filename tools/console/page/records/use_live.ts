import { useEffect, useRef, useState } from "react";
import { ApiError, sleep, toApiError } from "../data/api";
import type { Query } from "./query";
import { Failure, findRanges, newSearch, PAGE_RECORDS, runSearch } from "./reading";
import type { Row } from "./record_search";

const MAX_ROWS = 200;
const ROUND_LIMIT_MS = 3000;

interface LiveState {
  /** Undefined before the first answer. */
  rows?: Row[];
  /** The number of offsets that arrived faster than the page could read them. */
  skipped: number;
  failures: Failure[];
  error?: ApiError;
}

/** Follows the end of a topic. Each round reads the newest records first, so the list never falls behind. */
export function useLive(topic: string, partitions: number[], query: Query, isPaused: boolean) {
  const [state, setState] = useState<LiveState>({ skipped: 0, failures: [] });
  /** The end of each partition in the previous round. It is "Infinity" if the partition has never answered, so that its old records do not appear as new. */
  const ends = useRef(new Map<number, string>()).current;

  async function readRound(signal: AbortSignal) {
    const isFirst = ends.size === 0;
    const { ranges, failures } = await findRanges(topic, partitions, query, signal);
    const news = ranges.map((range) => ({
      ...range,
      begin: String(Math.max(Number(range.begin), Number(ends.get(range.partition) ?? 0))),
    }));
    const search = newSearch(topic, news, query, () => signal);
    const wanted = isFirst ? PAGE_RECORDS : MAX_ROWS;
    await runSearch(search, wanted, ROUND_LIMIT_MS, () => {});
    if (signal.aborted) return;
    ranges.forEach((range) => ends.set(range.partition, range.end));
    failures.forEach(({ partition }) => ends.set(partition, ends.get(partition) ?? "Infinity"));
    const skipped = isFirst ? 0 : search.remaining + Math.max(0, search.rows.length - wanted);
    setState((old) => ({
      rows: [...search.rows.slice(0, wanted), ...(old.rows ?? [])].slice(0, MAX_ROWS),
      skipped: old.skipped + skipped,
      failures: [...failures, ...search.failures],
    }));
  }

  async function follow(signal: AbortSignal) {
    for (; !signal.aborted; await sleep(700 + partitions.length)) {
      if (document.hidden) continue;
      try {
        await readRound(signal);
      } catch (thrown) {
        const error = toApiError(thrown);
        if (!signal.aborted) setState((old) => ({ ...old, error }));
        if (error.isDenial) return;
      }
    }
  }

  useEffect(() => {
    const controller = new AbortController();
    if (!isPaused) follow(controller.signal);
    return () => controller.abort();
  }, [isPaused, partitions.length]);
  return state;
}
