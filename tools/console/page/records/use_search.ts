import { useEffect, useReducer, useRef, useState } from "react";
import { ApiError, toApiError } from "../data/api";
import type { Query } from "./query";
import { Failure, findRanges, newSearch, PAGE_RECORDS, RUN_LIMITS, runSearch } from "./reading";
import type { RecordSearch } from "./record_search";

interface SearchState {
  search?: RecordSearch;
  /** The partitions that the search could not begin. */
  failures: Failure[];
  isRunning: boolean;
  error?: ApiError;
  controller: AbortController;
}

/** Runs one search while the component exists. Another query needs another component. */
export function useSearch(topic: string, partitions: number[], query: Query) {
  const state = useRef<SearchState>({ failures: [], isRunning: true, controller: new AbortController() }).current;
  const [, render] = useReducer((count: number) => count + 1, 0);
  const [run, setRun] = useState({ wanted: PAGE_RECORDS });

  async function continueSearch({ signal }: AbortController) {
    try {
      if (!state.search) {
        const { ranges, failures } = await findRanges(topic, partitions, query, signal);
        Object.assign(state, { failures, search: newSearch(topic, ranges, query, () => state.controller.signal) });
      }
      await runSearch(state.search!, run.wanted, RUN_LIMITS.ms, render);
    } catch (error) {
      if (!signal.aborted) state.error = toApiError(error);
    }
    state.isRunning = false;
    render();
  }

  useEffect(() => {
    const controller = new AbortController();
    Object.assign(state, { controller, isRunning: true, error: undefined });
    render();
    continueSearch(controller);
    return () => controller.abort();
  }, [run]);

  const { search } = state;
  const isComplete = search?.isComplete(run.wanted) ?? false;
  return {
    ...state,
    failures: [...state.failures, ...(search?.failures ?? [])],
    rows: search?.rows.slice(0, run.wanted) ?? [],
    isComplete,
    hasMore: !search || search.remaining > 0 || search.rows.length > run.wanted,
    stop: () => state.controller.abort(),
    /** Call it only while the search is not running. */
    more: () => setRun({ wanted: run.wanted + (isComplete ? PAGE_RECORDS : 0) }),
  };
}
