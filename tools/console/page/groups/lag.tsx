import type { GroupSummary } from "../data/messages";
import { lastValue, Point, trend } from "../data/series";
import { Badge, Icon } from "../parts/basics";
import { capitalized, number, perSecond, UNKNOWN } from "../text/format";

export const lagText = (group: GroupSummary) =>
  (group.lag !== undefined && group.lagNote ? "≥ " : "") + number(group.lag);

export function StateBadge({ state }: { state: string }) {
  if (state === "empty") return <Badge tone="neutral">No members</Badge>;
  return <Badge tone={state === "stable" ? "good" : "warning"}>{capitalized(state)}</Badge>;
}

/** Says how a lag has changed in the last minute. */
export function Trend({ series, members }: { series?: Point[]; members: number }) {
  const change = trend(series);
  if (lastValue(series) === 0) return <span className="trend muted">Up to date</span>;
  if (members === 0 && lastValue(series) && !(change && change > 0))
    return <span className="trend tone-warning">Not reading</span>;
  if (change === undefined || lastValue(series) === undefined) return <>{UNKNOWN}</>;
  if (Math.abs(change) < 0.05) return <span className="trend muted">Steady</span>;
  return (
    <span className={`trend tone-${change > 0 ? "warning" : "good"}`}>
      <Icon name={change > 0 ? "up" : "down"} />
      {change > 0 ? "Growing" : "Shrinking"} {perSecond(Math.abs(change))}
    </span>
  );
}
