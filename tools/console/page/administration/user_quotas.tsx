import { call } from "../data/api";
import type { Quota } from "../data/messages";
import { Source, useSource } from "../data/source";
import { visible } from "../text/bytes";
import { byteRate, perSecond, UNKNOWN } from "../text/format";

const quotas = new Source(
  () => call<{ quotas: Quota[] }>("DescribeQuotas"),
  () => 10_000,
);

function quotaText({ entity, produceBytesPerSecond, fetchBytesPerSecond, requestsPerSecond }: Quota) {
  const limits = [
    Number(produceBytesPerSecond) > 0 && `produce ${byteRate(Number(produceBytesPerSecond))}`,
    Number(fetchBytesPerSecond) > 0 && `fetch ${byteRate(Number(fetchBytesPerSecond))}`,
    Number(requestsPerSecond) > 0 && `requests ${perSecond(Number(requestsPerSecond))}`,
  ];
  const client = entity.clientId === undefined ? "" : ` for ${visible(entity.clientId) || "each client id"}`;
  return (entity.user ? "" : "default: ") + limits.filter(Boolean).join(", ") + client;
}

/** Shows the quotas of a user, and those for each user, which apply to the limits that it lacks. */
export function UserQuotas({ user }: { user: string }) {
  const shown = useSource(quotas).data?.quotas.filter(({ entity }) => entity.user === user || entity.user === "");
  if (!shown?.length) return <span className="muted">{shown ? "None" : UNKNOWN}</span>;
  return (
    <>
      {shown.map(quotaText).map((text) => (
        <span key={text} className="chip">
          {text}
        </span>
      ))}
    </>
  );
}
