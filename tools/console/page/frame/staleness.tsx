import { NO_CONSOLE } from "../data/api";
import { placement } from "../data/cluster";
import { Source } from "../data/source";
import { Notice, useNow } from "../parts/basics";
import { duration, sentence } from "../text/format";

/** A request that takes longer counts as not answered, even before it has failed. */
const PATIENCE_MS = 2500;

function failingSources(now: number) {
  return [...Source.active].filter(({ reading: { error }, askedAt }) =>
    error ? !error.isDenial && !error.isMissing : askedAt > 0 && now - askedAt > PATIENCE_MS,
  );
}

/** Says that the cluster does not answer, and how old the data of the view is. */
export function StalenessNotice() {
  const now = useNow();
  const failing = failingSources(now);
  if (failing.length === 0) return null;
  const error = failing.map((source) => source.reading.error).find(Boolean);
  const subject =
    error?.code === NO_CONSOLE ? "The console" : failing.includes(placement) ? "The cluster" : "A part of the cluster";
  const answers = failing.map((source) => source.answeredAt).filter((at) => at > 0);
  const age = duration(1000 * Math.max(1, Math.round((now - Math.min(...answers)) / 1000)));
  return (
    <div className="staleness">
      <Notice
        tone="bad"
        title={`${subject} does not answer.${answers.length > 0 ? ` The data on this page is up to ${age} old.` : ""}`}
      >
        {error && sentence(error.message)} The page keeps trying.
      </Notice>
    </div>
  );
}

export function LiveIndicator() {
  const isLive = failingSources(useNow()).length === 0;
  return <span className={`live tone-${isLive ? "good" : "bad"}`}>{isLive ? "Online" : "Old data"}</span>;
}
