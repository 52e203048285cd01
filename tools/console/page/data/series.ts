// Turns counters into rates, and keeps the recent values for charts.

/** `x` is the time in milliseconds since 1970. A null value is a gap in the line. */
export type Point = { x: number; y: number | null };

export const HISTORY_MS = 10 * 60_000;
/** After a longer pause, such as in another view, a chart shows a gap. */
const MAX_PAUSE_MS = 45_000;

/** Returns the series with one more point, and without the points that are too old. */
export function withPoint(series: Point[] | undefined, x: number, y: number | null | undefined): Point[] {
  const kept = (series ?? []).filter((point) => point.x > x - HISTORY_MS);
  if (kept.length > 0 && x - kept[kept.length - 1].x > MAX_PAUSE_MS) kept.push({ x: x - 1, y: null });
  return [...kept, { x, y: y ?? null }];
}

export const lastValue = (series?: Point[]) => series?.[series.length - 1]?.y ?? undefined;

/** Returns the growth of a counter each second; undefined if it was reset or is unknown. */
export function rate(before: string | undefined, after: string | undefined, elapsedMs: number) {
  const growth = Number(after) - Number(before);
  return growth >= 0 && elapsedMs > 0 && elapsedMs <= MAX_PAUSE_MS ? (growth * 1000) / elapsedMs : undefined;
}

/**
 * Returns the change of a value each second over the last minute; undefined if that is unknown. A lag
 * rises between two commits and then falls back, so a change within such swings counts as 0.
 */
export function trend(series: Point[] = []) {
  const end = series[series.length - 1]?.x;
  const known = series.filter((point) => point.y !== null && point.x >= end - 60_000);
  const [xs, ys] = [known.map((point) => (point.x - end) / 1000), known.map((point) => point.y!)];
  const seconds = xs[xs.length - 1] - xs[0];
  if (!(seconds >= 1)) return undefined;
  // This is the slope of the line with the least squared errors.
  const [meanX, meanY] = [sum(xs) / xs.length, sum(ys) / ys.length];
  const slope = sum(xs.map((x, at) => (x - meanX) * (ys[at] - meanY))) / sum(xs.map((x) => (x - meanX) ** 2));
  return Math.abs(slope) * seconds > 0.6 * (Math.max(...ys) - Math.min(...ys)) ? slope : 0;
}

/** Estimates a quantile of a histogram as Prometheus does; undefined if the histogram is empty. */
export function quantile(share: number, bounds: number[], counts: number[]) {
  let rank = share * sum(counts);
  if (rank === 0) return undefined;
  for (let bucket = 0; bucket < bounds.length; bucket++) {
    const lower = bounds[bucket - 1] ?? 0;
    if (rank <= counts[bucket]) return lower + ((bounds[bucket] - lower) * rank) / counts[bucket];
    rank -= counts[bucket];
  }
  return bounds[bounds.length - 1];
}

export const sum = (values: (number | undefined)[]) => values.reduce<number>((total, value) => total + (value ?? 0), 0);
