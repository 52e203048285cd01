import { useState } from "react";
import { call } from "../data/api";
import { placement } from "../data/cluster";
import { Source, useSource } from "../data/source";
import { Badge, bind, Card, ChangeButton, Check, ClusterText, Field, Notice } from "../parts/basics";
import { Dialog } from "../parts/dialog";
import { Column, numberColumn, Table } from "../parts/table";
import { command } from "../text/command";
import { dateTime, number, sentence } from "../text/format";
import { deleteTopic } from "./topic_dialogs";

interface DeletedTopic {
  name: string;
  topicId: string;
  partitions: number;
  deletedUnixMs: string;
  purgeUnixMs: string;
  possibleLoss?: string;
}
type DialogProps = { topic: DeletedTopic; close: () => void };

const deletedTopics = new Source(
  () => call<{ topics: DeletedTopic[] }>("ListDeletedTopics"),
  () => 5000,
);

/** Commands take an id in URL-safe Base64 without padding. */
const idText = (topic: DeletedTopic) => topic.topicId.replace(/\+/g, "-").replace(/\//g, "_").replace(/=/g, "");

/** Returns the first free one of NAME, NAME-old, NAME-old-2 and so on. */
function freeName(name: string, usedNames: Set<string>) {
  let free = name;
  for (let count = 1; usedNames.has(free); count++) free = count === 1 ? `${name}-old` : `${name}-old-${count}`;
  return free;
}

function UndeleteDialog({ topic, close }: DialogProps) {
  const usedNames = new Set(useSource(placement).data?.topics.map((each) => each.name));
  const [typedName, setNewName] = useState<string>();
  const newName = typedName ?? freeName(topic.name, usedNames);
  const [allowLoss, setAllowLoss] = useState(false);
  async function submit() {
    await call("UndeleteTopic", { name: topic.name, topicId: topic.topicId, newName, allowLoss });
    return `The topic ${newName} is back.`;
  }
  const options = { id: idText(topic), as: newName !== topic.name && newName, "allow-loss": allowLoss };
  return (
    <Dialog
      title={`Undelete the topic ${topic.name}`}
      action="Undelete topic"
      close={close}
      submit={submit}
      command={command("topic undelete", [topic.name], options)}
    >
      {usedNames.has(topic.name) && (
        <Notice tone="warning" title={`Another topic has the name ${topic.name} now.`}>
          You can undelete this topic under another name. To get the original name back, stop the clients of the new
          topic, delete the new topic, and then undelete this one.
        </Notice>
      )}
      <Field label="Name" hint="The topic comes back with its records, settings and committed offsets. The ACLs of this name apply to it.">
        <input className="form-control" required {...bind(newName, setNewName)} />
      </Field>
      {topic.possibleLoss && (
        <>
          <Notice tone="warning">
            <ClusterText text={sentence(topic.possibleLoss)} />
          </Notice>
          <Check checked={allowLoss} set={setAllowLoss}>
            Undelete the topic although records may be missing
          </Check>
        </>
      )}
    </Dialog>
  );
}

function PurgeDialog({ topic, close }: DialogProps) {
  const [typed, setTyped] = useState("");
  return (
    <Dialog
      title={`Purge the deleted topic ${topic.name}`}
      action="Purge topic"
      isDangerous
      isDisabled={typed !== topic.name}
      close={close}
      submit={() => deleteTopic(topic, true)}
      command={command("topic delete", [topic.name], { id: idText(topic), purge: true })}
    >
      <Notice tone="warning">This removes the records for good, and frees their disk space. You cannot undo it.</Notice>
      <Field label="Type the name of the topic to confirm">
        <input className="form-control" {...bind(typed, setTyped)} />
      </Field>
    </Dialog>
  );
}

const timeColumn = (title: string, unixMs: (topic: DeletedTopic) => string): Column<DeletedTopic> => ({
  title,
  order: (topic) => Number(unixMs(topic)),
  cell: (topic) => (Number(unixMs(topic)) > 0 ? dateTime(Number(unixMs(topic))) : "You purge it"),
});

const columns: Column<DeletedTopic>[] = [
  {
    title: "Topic",
    order: (topic) => topic.name,
    cell: (topic) => (
      <>
        <span className="name">{topic.name}</span> {topic.possibleLoss && <Badge tone="warning">May lack records</Badge>}
      </>
    ),
  },
  { title: "Id", cell: (topic) => <span className="mono">{idText(topic)}</span> },
  numberColumn("Partitions", (topic) => topic.partitions, number, true),
  timeColumn("Deleted", (topic) => topic.deletedUnixMs),
  timeColumn("Kept until", (topic) => topic.purgeUnixMs),
  {
    title: "Actions",
    cell: (topic) => (
      <>
        <ChangeButton label={`Undelete ${topic.name}`} dialog={(close) => <UndeleteDialog topic={topic} close={close} />}>
          Undelete
        </ChangeButton>{" "}
        <ChangeButton label={`Purge ${topic.name}`} dialog={(close) => <PurgeDialog topic={topic} close={close} />}>
          Purge
        </ChangeButton>
      </>
    ),
  },
];

/** Lists the topics that can be undeleted. It shows nothing if there are none. */
export function DeletedTopicsCard({ matches }: { matches: (name: string) => boolean }) {
  const topics = (useSource(deletedTopics).data?.topics ?? []).filter((topic) => matches(topic.name));
  if (topics.length === 0) return null;
  return (
    <Card title="Deleted topics">
      <Table isStacked rows={topics.reverse()} columns={columns} pageSize={10} keyOf={(topic) => topic.topicId} />
    </Card>
  );
}
