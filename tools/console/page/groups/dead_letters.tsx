// The dead letters of a queue, and their way back.
import { useMemo, useState } from "react";
import { call } from "../data/api";
import type { DeadLetter, DeadLetterList } from "../data/messages";
import { Source, useSource } from "../data/source";
import { Card, ChangeButton, Empty, Loaded, Notice } from "../parts/basics";
import { Dialog } from "../parts/dialog";
import { Link, topicUrl } from "../parts/router";
import { Column, numberColumn, Table } from "../parts/table";
import { command } from "../text/command";
import { counted, dateTime, duration } from "../text/format";

interface Queue {
  name: string;
  topics: string[];
}

function RedriveDialog({ queue, id, close }: { queue: Queue; id?: string; close: () => void }) {
  // A worker can add any topic to its group, so the user must choose a topic with another name.
  const [to, setTo] = useState(queue.topics.includes(queue.name) ? queue.name : "");
  const ids = id ? [id] : [];
  async function submit() {
    const result = await call<{ sent: string; hasMore: boolean }>("RedriveDeadLetters", { group: queue.name, to, ids });
    return `Sent back: ${counted(Number(result.sent), "job")}.${result.hasMore ? " Redrive again for the rest." : ""}`;
  }
  return (
    <Dialog
      title={id ? `Send the dead letter ${id} back` : "Send all dead letters back"}
      action="Send back"
      isDisabled={!to}
      close={close}
      submit={submit}
      command={command("queue redrive", [queue.name], { to, id: ids })}
    >
      <select className="form-select" aria-label="Topic" value={to} onChange={(event) => setTo(event.target.value)}>
        <option value="">Choose the topic of the jobs</option>
        {queue.topics.map((topic) => (
          <option key={topic}>{topic}</option>
        ))}
      </select>
      <Notice tone="warning">All other readers of the topic get these records again, too.</Notice>
    </Dialog>
  );
}

const RedriveButton = (props: { queue: Queue; id?: string }) => (
  <ChangeButton icon="reset" dialog={(close) => <RedriveDialog {...props} close={close} />}>
    {props.id ? "Redrive" : "Redrive all"}
  </ChangeButton>
);

function Letters({ queue, list }: { queue: Queue; list: DeadLetterList }) {
  const attempts = counted(list.deliveryLimit, "attempt");
  if (!list.topic) {
    return (
      <Notice tone="warning" title={`This queue discards a job after ${attempts}.`}>
        To keep such jobs, run <code>{command("queue create", [queue.name], { topic: queue.topics.slice(0, 1) })}</code>
      </Notice>
    );
  }
  const urlOf = ([partition, offset]: string[]) =>
    `${topicUrl(list.topic)}?start=offset&at=${offset}&partition=${partition}`;
  const columns: Column<DeadLetter>[] = [
    { title: "Letter", cell: (row) => <Link href={urlOf(row.id.split(":"))}>{row.id}</Link> },
    { title: "Time", cell: (row) => dateTime(row.unixMs), isMinor: true },
    { title: "Job", cell: (row) => <span title={row.origin}>{row.value || row.origin}</span> },
    numberColumn("Attempts", (row) => row.attempts),
    { title: "Error", order: (row) => row.error, cell: (row) => <span className="wraps">{row.error}</span> },
    { title: "", cell: (row) => <RedriveButton queue={queue} id={row.id} /> },
  ];
  const left = Number(list.left);
  return (
    <Card title={`${counted(left, "dead letter")} left`} actions={left > 0 && <RedriveButton queue={queue} />}>
      <Notice tone="accent">
        A job gets {attempts}, with a first delay of {duration(list.retryDelayMs)}. Then it goes to the topic{" "}
        <Link href={topicUrl(list.topic)}>{list.topic}</Link>.
      </Notice>
      {left > 0 ? (
        <Table rows={list.letters} columns={columns} keyOf={(row) => row.id} />
      ) : (
        <Empty icon="topics" title="No dead letter waits" />
      )}
    </Card>
  );
}

export function DeadLetters({ queue }: { queue: Queue }) {
  const load = () => call<DeadLetterList>("ListDeadLetters", { group: queue.name });
  const reading = useSource(useMemo(() => new Source<DeadLetterList>(load, () => 15_000), [queue.name]));
  return <Loaded reading={reading}>{(list) => <Letters queue={queue} list={list} />}</Loaded>;
}
