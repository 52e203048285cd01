// Data that the page asks for again and again while a view shows it.
import { useSyncExternalStore } from "react";
import { ApiError, toApiError } from "./api";

export interface Reading<Data> {
  /** The last answer. It stays after an error, unless the data is gone or forbidden. */
  data?: Data;
  /** The error of the last attempt. */
  error?: ApiError;
}

export class Source<Data> {
  /** The sources that a view shows now. */
  static readonly active = new Set<Source<any>>();

  reading: Reading<Data> = {};
  /** The time of the last answer; 0 if there was none. */
  answeredAt = 0;
  /** The start of the running request; 0 if there is none. */
  askedAt = 0;
  private listeners = new Set<() => void>();
  private timer?: number;
  private isRefreshDue = false;

  /** `load` gets the previous answer. `intervalMs` is the pause between two requests. */
  constructor(
    private load: (previous?: Data) => Promise<Data>,
    private intervalMs: () => number,
  ) {}

  static refreshAll() {
    for (const source of Source.active) source.refresh();
  }

  subscribe = (listener: () => void) => {
    this.listeners.add(listener);
    if (!Source.active.has(this)) {
      Source.active.add(this);
      this.refresh();
    }
    return () => {
      this.listeners.delete(listener);
      if (this.listeners.size === 0) Source.active.delete(this);
    };
  };

  /** Asks now, or right after the running request. A hidden tab puts no load on the cluster. */
  async refresh() {
    clearTimeout(this.timer);
    this.isRefreshDue = this.askedAt > 0;
    if (this.isRefreshDue || !Source.active.has(this) || (document.hidden && this.answeredAt > 0)) return;
    const isFirst = this.answeredAt === 0;
    this.askedAt = Date.now();
    this.publish(await this.ask());
    this.askedAt = 0;
    // Each denial is a line in the audit log, so only a change of the metadata repeats the request.
    if (this.reading.error?.isDenial && !this.isRefreshDue) return;
    // Rates need two answers, so the second one should come soon. So should the end of a failure.
    const pause =
      isFirst || this.reading.error ? Math.min(isFirst ? 1000 : 2000, this.intervalMs()) : this.intervalMs();
    this.timer = window.setTimeout(() => this.refresh(), this.isRefreshDue ? 100 : pause);
  }

  private async ask(): Promise<Reading<Data>> {
    try {
      const data = await this.load(this.reading.data);
      this.answeredAt = Date.now();
      return { data };
    } catch (thrown) {
      const error = toApiError(thrown);
      return { data: error.isDenial || error.isMissing ? undefined : this.reading.data, error };
    }
  }

  private publish(reading: Reading<Data>) {
    if (reading.data === this.reading.data && reading.error === this.reading.error) return;
    this.reading = reading;
    this.listeners.forEach((listener) => listener());
  }
}

export function useSource<Data>(source: Source<Data>): Reading<Data> {
  return useSyncExternalStore(source.subscribe, () => source.reading);
}
