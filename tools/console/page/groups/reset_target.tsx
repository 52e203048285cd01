import { useMemo, useState } from "react";
import { bind, Field } from "../parts/basics";
import { toTimeInput } from "../records/query_form";
import { dateTime } from "../text/format";
import type { Target } from "./reset_plan";

const AGES: Record<string, [string, number]> = {
  "15m": ["15 minutes ago", 15 * 60_000],
  "1h": ["1 hour ago", 3_600_000],
  "1d": ["1 day ago", 86_400_000],
};
const OTHER_CHOICES = {
  time: "A date and time",
  beginning: "The beginning: read everything again",
  end: "The end: skip all unread records",
  offset: "An offset",
};

/** Returns undefined while the input is not complete. */
function targetOf(choice: string, time: string, offset: string): Target | undefined {
  if (choice === "beginning" || choice === "end") return { kind: choice };
  if (choice === "offset") return /^\d{1,15}$/.test(offset) ? { kind: "offset", offset: Number(offset) } : undefined;
  const ms = choice === "time" ? new Date(time).getTime() : Date.now() - AGES[choice][1];
  return ms >= 0 && ms <= Date.now() ? { kind: "time", ms } : undefined;
}

/** Returns the fields in which the user chooses where a group continues, the choice, and its options for the command. */
export function useTarget() {
  const [choice, setChoice] = useState("1h");
  const [time, setTime] = useState(toTimeInput(Date.now() - 3_600_000));
  const [offset, setOffset] = useState("");
  const target = useMemo(() => targetOf(choice, time, offset), [choice, time, offset]);
  const exactTime = target?.kind === "time" ? new Date(target.ms).toISOString() : "TIME";
  const options =
    choice in AGES || choice === "time"
      ? { timestamp: choice === "time" ? exactTime : choice }
      : { to: choice === "offset" ? offset || "OFFSET" : choice === "end" ? "latest" : "earliest" };
  const fields = (
    <div className="fields">
      <Field
        label="Continue from"
        hint={choice in AGES && target?.kind === "time" && `That is ${dateTime(target.ms)}.`}
      >
        <select className="form-select" {...bind(choice, setChoice)}>
          {Object.entries(AGES).map(([age, [title]]) => (
            <option key={age} value={age}>
              {title}
            </option>
          ))}
          {Object.entries(OTHER_CHOICES).map(([value, title]) => (
            <option key={value} value={value}>
              {title}
            </option>
          ))}
        </select>
      </Field>
      {choice === "time" && (
        <Field label="Local time">
          <input type="datetime-local" step={1} className="form-control" {...bind(time, setTime)} />
        </Field>
      )}
      {choice === "offset" && (
        <Field label="Offset">
          <input type="number" min={0} className="form-control" {...bind(offset, setOffset)} />
        </Field>
      )}
    </div>
  );
  return { fields, target, options };
}
