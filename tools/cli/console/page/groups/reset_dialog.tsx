import { useEffect, useMemo, useState } from "react";
import { ApiError, call, hasFailed, toApiError } from "../data/api";
import { placement } from "../data/cluster";
import type { GroupDetails, ItemError } from "../data/messages";
import { sum } from "../data/series";
import { Reading, useSource } from "../data/source";
import { bind, Check, Field, Loaded, Notice } from "../parts/basics";
import { Dialog } from "../parts/dialog";
import { Column, Table } from "../parts/table";
import { PartitionOptions, toTimeInput } from "../records/query_form";
import { visible } from "../text/bytes";
import { command } from "../text/command";
import { counted, dateTime, number } from "../text/format";
import { NewOffset, PartitionName, planReset, Target, withoutSkips } from "./reset_plan";

const AGES: Record<string, [string, number]> = { "15m": ["15 minutes ago", 15 * 60_000], "1h": ["1 hour ago", 3_600_000], "1d": ["1 day ago", 86_400_000] };
const OTHER_CHOICES = { time: "A date and time", beginning: "The beginning: read everything again", end: "The end: skip all unread records", offset: "An offset" };

/** Returns undefined while the input is not complete. */
function targetOf(choice: string, time: string, offset: string): Target | undefined {
  if (choice === "beginning" || choice === "end") return { kind: choice };
  if (choice === "offset") return /^\d{1,15}$/.test(offset) ? { kind: "offset", offset: Number(offset) } : undefined;
  const ms = choice === "time" ? new Date(time).getTime() : Date.now() - AGES[choice][1];
  return ms >= 0 && ms <= Date.now() ? { kind: "time", ms } : undefined;
}

/** Returns the plan for the present input, never one for an earlier input. */
function usePlan(partitions: PartitionName[], target?: Target): Reading<NewOffset[]> {
  const input = JSON.stringify([partitions, target]);
  const [plan, setPlan] = useState<Reading<NewOffset[]> & { input?: string }>({});
  useEffect(() => {
    const controller = new AbortController();
    const ask = () =>
      planReset(partitions, target!, controller.signal).then(
        (data) => setPlan({ input, data }),
        (error) => controller.signal.aborted || setPlan({ input, error: toApiError(error) })
      );
    // A search by time reads from disks, so it waits until the user has stopped typing.
    const timer = target && setTimeout(ask, 250);
    return () => {
      clearTimeout(timer);
      controller.abort();
    };
  }, [input]);
  return plan.input === input ? plan : {};
}

function Preview({ plan, group }: { plan: NewOffset[]; group: GroupDetails }) {
  const committed = new Map(group.partitions.map((row) => [`${row.topic}/${row.partition}`, row.committed]));
  const rows = plan.map((row) => {
    const before = committed.get(`${row.topic}/${row.partition}`);
    return { ...row, before, change: Math.max(row.offset, row.logStart) - Math.max(Number(before ?? 0), row.logStart) };
  });
  const again = sum(rows.map((row) => Math.max(0, -row.change)));
  const skipped = sum(rows.map((row) => Math.max(0, row.change)));
  const effect = ({ before, change }: typeof rows[0]) =>
    before === undefined && change === 0 ? "Starts here" : change < 0 ? `Reads ${number(-change)} again` : change > 0 ? <span className="trend tone-warning">Skips {number(change)}</span> : <span className="muted">No change</span>;
  const columns: Column<typeof rows[0]>[] = [
    { title: "Partition", cell: (row) => <span className="wraps">{row.topic} / {row.partition}</span> },
    { title: "Offset now", cell: (row) => number(row.before), isNumber: true, isMinor: true },
    { title: "New offset", cell: (row) => number(row.offset), isNumber: true },
    { title: "Effect", cell: effect },
  ];
  return (
    <>
      <div className="panel preview"><Table rows={rows} columns={columns} keyOf={(row) => `${row.topic}/${row.partition}`} pageSize={6} /></div>
      {again > 0 && <Notice tone="accent" title={`The group will read ${counted(again, "record")} again.`} />}
      {skipped > 0 && <Notice tone="warning" title={`The group will skip ${counted(skipped, "record")} that it has not read.`} />}
    </>
  );
}

export function ResetDialog({ group, close }: { group: GroupDetails; close: () => void }) {
  const { name, topics, members } = group.summary;
  const [choice, setChoice] = useState("1h");
  const [time, setTime] = useState(toTimeInput(Date.now() - 3_600_000));
  const [offset, setOffset] = useState("");
  const [topic, setTopic] = useState(topics.length === 1 ? topics[0] : "");
  const [partition, setPartition] = useState("");
  const target = useMemo(() => targetOf(choice, time, offset), [choice, time, offset]);
  const ofTopic = group.partitions.filter((row) => !topic || row.topic === topic);
  const topicIds = new Map(useSource(placement).data?.topics.map((each) => [each.name, each.topicId]));
  const chosen = ofTopic.filter((row) => !partition || row.partition === Number(partition));
  const found = usePlan(chosen.map((row) => ({ topic: row.topic, topicId: topicIds.get(row.topic), partition: row.partition })), target);
  // A user who goes back in time does not expect that a lagging partition jumps forward.
  const [prefersNoSkip, setPrefersNoSkip] = useState(true);
  const neverSkips = target?.kind === "time" && prefersNoSkip;
  const plan = { ...found, data: found.data && (neverSkips ? withoutSkips(found.data, group.partitions) : found.data) };

  async function submit() {
    const offsets = plan.data!.map(({ topic, topicId, partition, offset }) => ({ topic, topicId, partition, offset, leaderEpoch: -1 }));
    const results = (await call<{ offsets: { error?: ItemError }[] }>("SetOffsets", { group: name, offsets })).offsets;
    const errors = results.map((result) => result.error).filter(hasFailed);
    if (errors.length === 0) return `The offsets of ${counted(offsets.length, "partition")} were reset. Start the consumers of ${name} to continue there.`;
    const others = offsets.length - errors.length;
    throw new ApiError(errors[0].code, errors[0].message + (others > 0 ? `. The offsets of the other ${counted(others, "partition")} were reset` : ""));
  }

  const place = target?.kind === "time" ? { timestamp: choice === "time" ? new Date(target.ms).toISOString() : choice } : { to: choice === "offset" ? offset || "OFFSET" : choice };
  const commands = (topic ? [topic] : topics).map((each) => command("offsets set", [name, each], { ...(choice === "time" && !target ? { timestamp: "TIME" } : place), partition, "no-skip": neverSkips }));
  return (
    <Dialog title={`Reset the offsets of ${visible(name)}`} action="Reset offsets" isWide isDisabled={!plan.data || members > 0} close={close} submit={submit} command={commands.join("\n")}>
      {members > 0 && <Notice tone="warning" title={`Stop the ${members === 1 ? "consumer" : `${number(members)} consumers`} of this group first.`}>A running consumer would overwrite the new offsets. You can continue here when the group has no members.</Notice>}
      <div className="fields">
        <Field label="Continue from" hint={choice in AGES && target?.kind === "time" && `That is ${dateTime(target.ms)}.`}>
          <select className="form-select" {...bind(choice, setChoice)}>
            {Object.entries(AGES).map(([age, [title]]) => <option key={age} value={age}>{title}</option>)}
            {Object.entries(OTHER_CHOICES).map(([value, title]) => <option key={value} value={value}>{title}</option>)}
          </select>
        </Field>
        {choice === "time" && <Field label="Local time"><input type="datetime-local" step={1} className="form-control" {...bind(time, setTime)} /></Field>}
        {choice === "offset" && <Field label="Offset"><input type="number" min={0} className="form-control" {...bind(offset, setOffset)} /></Field>}
      </div>
      <div className="fields">
        <Field label="Topic">
          <select className="form-select" {...bind(topic, (value) => (setTopic(value), setPartition("")))}>
            {topics.length > 1 && <option value="">All topics of the group</option>}
            {topics.map((each) => <option key={each}>{each}</option>)}
          </select>
        </Field>
        <Field label="Partition">
          <select className="form-select" disabled={!topic} {...bind(partition, setPartition)}>
            <option value="">All partitions</option>
            <PartitionOptions count={topic ? ofTopic.length : 0} />
          </select>
        </Field>
      </div>
      {target?.kind === "time" && <Check checked={prefersNoSkip} set={setPrefersNoSkip}>Never skip unread records</Check>}
      <h3>Preview</h3>
      {target ? <Loaded reading={plan}>{(data) => <Preview plan={data} group={group} />}</Loaded> : <p className="muted">Enter {choice === "time" ? "a time in the past" : "an offset"} to see the preview.</p>}
    </Dialog>
  );
}
