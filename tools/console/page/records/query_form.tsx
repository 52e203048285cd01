import { FormEvent, useEffect, useState } from "react";
import type { Topic } from "../data/messages";
import { bind, Check, Field, Icon } from "../parts/basics";
import { dateTime } from "../text/format";
import { hasFilter, Query, Start, STARTS } from "./query";

/** Returns the value for an input of the type datetime-local. */
export const toTimeInput = (ms: number) => dateTime(ms).replace(" ", "T");

export const PartitionOptions = ({ count }: { count: number }) => (
  <>
    {Array.from({ length: count }, (_, index) => (
      <option key={index}>{index}</option>
    ))}
  </>
);

interface OptionsProps {
  topic: Topic;
  draft: Query;
  applyWith: (change: Partial<Query>) => void;
  /** The properties of the two inputs. */
  time: ReturnType<typeof bind>;
  offset: ReturnType<typeof bind>;
}

/** The choices of the start, the partition and the transactions. */
function QueryOptions({ topic, draft, applyWith, time, offset }: OptionsProps) {
  const hourAgo = String(1000 * Math.floor(Date.now() / 1000 - 3600));
  const chooseStart = (start: string) =>
    applyWith({ start: start as Start, at: start === "time" ? hourAgo : start === "offset" ? "0" : "" });
  return (
    <div className="query-options">
      <select className="form-select form-select-sm" aria-label="Start" {...bind(draft.start, chooseStart)}>
        {Object.entries(STARTS).map(([start, title]) => (
          <option key={start} value={start}>
            {title}
          </option>
        ))}
      </select>
      {draft.start === "time" && (
        <input
          type="datetime-local"
          step={1}
          required
          className="form-control form-control-sm"
          aria-label="Time"
          {...time}
        />
      )}
      {draft.start === "offset" && (
        <input
          type="number"
          min={0}
          max={1e15 - 1}
          required
          className="form-control form-control-sm"
          aria-label="Offset"
          {...offset}
        />
      )}
      <select
        className="form-select form-select-sm"
        aria-label="Partition"
        {...bind(draft.partition, (partition) => applyWith({ partition }))}
      >
        <option value="">All partitions</option>
        {topic.partitions.map(({ partition }) => (
          <option key={partition} value={partition}>
            Partition {partition}
          </option>
        ))}
      </select>
      {draft.start !== "live" && (
        <button type="button" className="btn btn-plain btn-sm" onClick={() => chooseStart("live")}>
          <Icon name="live" />
          Watch live
        </button>
      )}
      <Check checked={!!draft.uncommitted} set={(checked) => applyWith({ uncommitted: checked ? "1" : "" })}>
        Include open and aborted transactions
      </Check>
    </div>
  );
}

type FormProps = { topic: Topic; query: Query; hasKeys: boolean; apply: (query: Query) => void };

/** A choice from a list applies at once. Typed texts apply with Enter or with the button. */
export function QueryForm({ topic, query, hasKeys, apply }: FormProps) {
  const [draft, setDraft] = useState(query);
  const [time, setTime] = useState("");
  useEffect(() => {
    setDraft(query);
    setTime(query.start === "time" ? toTimeInput(Number(query.at)) : "");
  }, [JSON.stringify(query)]);
  const text = (name: keyof Query) => bind(draft[name], (value) => setDraft({ ...draft, [name]: value }));
  const applyWith = (change: Partial<Query>) =>
    apply({ ...draft, ...(time && { at: String(Math.max(0, new Date(time).getTime())) }), ...change });
  function submit(event: FormEvent) {
    event.preventDefault();
    applyWith({});
  }
  return (
    <form className="query" role="search" onSubmit={submit}>
      <div className="fields">
        <Field label="Key">
          <input
            className="form-control"
            placeholder="Exactly this key"
            data-search={hasKeys || undefined}
            {...text("key")}
          />
        </Field>
        <Field label="Text">
          <input
            className="form-control"
            placeholder="Any part of a record"
            data-search={!hasKeys || undefined}
            {...text("contains")}
          />
        </Field>
        <Field label="Field">
          <input className="form-control" placeholder="customer.city=Paris" {...text("field")} />
        </Field>
        <Field label="Header">
          <input className="form-control" placeholder="name or name=value" {...text("header")} />
        </Field>
        <button className="btn btn-primary">
          <Icon name="search" />
          Search
        </button>
        {hasFilter(query) && (
          <button
            type="button"
            className="btn btn-plain"
            onClick={() => applyWith({ key: "", header: "", contains: "", field: "" })}
          >
            Clear
          </button>
        )}
      </div>
      <QueryOptions topic={topic} draft={draft} applyWith={applyWith} time={bind(time, setTime)} offset={text("at")} />
    </form>
  );
}
