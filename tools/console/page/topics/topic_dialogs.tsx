import { useState } from "react";
import { ApiError, call, checkItems, toApiError } from "../data/api";
import type { ItemError, Setting, Topic } from "../data/messages";
import { bind, Check, Field, Notice } from "../parts/basics";
import { Dialog } from "../parts/dialog";
import { navigate } from "../parts/router";
import { command } from "../text/command";
import { counted, duration, sentence } from "../text/format";
import { fromSettingInput, settingText, toSettingInput, withCaseOfChoice } from "./setting_text";

type Close = { close: () => void };
type TopicResults = { topics: { error?: ItemError }[] };

export const linesOf = (text: string) =>
  text
    .split("\n")
    .map((line) => line.trim().replace(/\s*=\s*/, "="))
    .filter(Boolean);

/** Splits lines of the form name=value, and throws an error for any other line. */
export function pairsOf(text: string): [string, string][] {
  return linesOf(text).map((line) => {
    const equals = line.indexOf("=");
    if (equals <= 0) throw new ApiError("INVALID_REQUEST", `the line "${line}" is not of the form name=value`);
    return [line.slice(0, equals), line.slice(equals + 1)];
  });
}

export function CreateTopicDialog({ close }: Close) {
  const [name, setName] = useState("");
  const [partitions, setPartitions] = useState("");
  const [replicas, setReplicas] = useState("");
  const [settings, setSettings] = useState("");
  async function submit() {
    const topic = {
      name,
      partitions: partitions ? Number(partitions) : undefined,
      replicationFactor: replicas ? Number(replicas) : undefined,
      configs: Object.fromEntries(pairsOf(settings)),
    };
    checkItems((await call<TopicResults>("CreateTopics", { topics: [topic] })).topics.map((result) => result.error));
    return `The topic ${name} was created.`;
  }
  return (
    <Dialog
      title="Create a topic"
      action="Create"
      close={close}
      submit={submit}
      command={command("topic create", [name || "NAME"], { partitions, replicas, config: linesOf(settings) })}
    >
      <Field label="Name">
        <input className="form-control" required {...bind(name, setName)} />
      </Field>
      <div className="fields">
        <Field label="Partitions" hint="Default: num.partitions, or 1. You can add more later.">
          <input type="number" min={1} className="form-control" {...bind(partitions, setPartitions)} />
        </Field>
        <Field label="Replicas" hint="Default: default.replication.factor, or up to 3.">
          <input type="number" min={1} className="form-control" {...bind(replicas, setReplicas)} />
        </Field>
      </div>
      <Field label="Settings" hint="Optional. One setting on each line.">
        <textarea
          rows={2}
          className="form-control mono"
          placeholder="retention.ms=7d"
          {...bind(settings, setSettings)}
        />
      </Field>
    </Dialog>
  );
}

/** Returns the message for the user. */
export async function deleteTopic({ name, topicId }: { name: string; topicId: string }, purge: boolean) {
  type Result = { error?: ItemError; undeletableForMs?: string; whyPurged?: string };
  const [result] = (await call<{ topics: Result[] }>("DeleteTopics", { names: [name], topicIds: [topicId], purge })).topics;
  checkItems([result.error]);
  const keptMs = Number(result.undeletableForMs ?? 0);
  if (keptMs > 0) return `The topic ${name} was deleted. You can undelete it for ${duration(keptMs)}.`;
  return `The topic ${name} was purged${result.whyPurged ? `, because ${result.whyPurged}` : ""}.`;
}

export function DeleteTopicDialog({ topic, isProtected, close }: { topic: Topic; isProtected: boolean } & Close) {
  const [typed, setTyped] = useState("");
  const [purge, setPurge] = useState(false);
  async function submit() {
    const message = await deleteTopic(topic, purge);
    navigate("/topics");
    return message;
  }
  return (
    <Dialog
      title={`Delete the topic ${topic.name}`}
      action="Delete topic"
      isDangerous
      isDisabled={isProtected || typed !== topic.name}
      close={close}
      submit={submit}
      command={command("topic delete", [topic.name], { purge })}
    >
      {isProtected ? (
        <Notice tone="neutral" title="This topic is protected against deletion.">
          It has the setting deletion.protection=true. To delete the topic, first change this in its tab Settings.
        </Notice>
      ) : (
        <>
          <Notice tone="warning">
            This deletes all records in {counted(topic.partitions.length, "partition")}.{" "}
            {purge
              ? "You cannot undo it."
              : "By default, you can undelete the topic for an hour, unless a disk needs the room earlier."}
          </Notice>
          <Check checked={purge} set={setPurge}>
            Purge the records for good
          </Check>
          <Field label="Type the name of the topic to confirm">
            <input className="form-control" {...bind(typed, setTyped)} />
          </Field>
        </>
      )}
    </Dialog>
  );
}

export function AddPartitionsDialog({ topic, close }: { topic: Topic } & Close) {
  const [partitions, setPartitions] = useState(String(topic.partitions.length + 1));
  async function submit() {
    await call("CreatePartitions", { topic: topic.name, partitions: Number(partitions) });
    return `The topic ${topic.name} has ${partitions} partitions now.`;
  }
  return (
    <Dialog
      title="Add partitions"
      action="Add partitions"
      close={close}
      submit={submit}
      command={command("topic alter", [topic.name], { partitions })}
    >
      <Field label="New number of partitions" hint={`The topic has ${topic.partitions.length} now.`}>
        <input
          type="number"
          min={topic.partitions.length + 1}
          className="form-control"
          required
          {...bind(partitions, setPartitions)}
        />
      </Field>
      <Notice tone="warning">
        Records with the same key may then go to another partition than before. You cannot remove partitions.
      </Notice>
    </Dialog>
  );
}

export function SettingDialog({ topic, setting, close }: { topic: string; setting: Setting } & Close) {
  const { key } = setting;
  const [input, setInput] = useState(toSettingInput(key, setting.value));
  const [usesDefault, setUsesDefault] = useState(false);
  const value = withCaseOfChoice(fromSettingInput(key, input));
  // The cluster decides whether a change can delete records. A consent counts only for the value that it has refused.
  const change = usesDefault ? "default" : `=${value}`;
  const [refusal, setRefusal] = useState<{ change: string; text: string }>();
  const [acceptedChange, setAcceptedChange] = useState<string>();
  const needsConsent = refusal?.change === change;
  const allowDeletion = acceptedChange === change;
  async function submit() {
    try {
      await call("AlterConfigs", {
        resource: "CONFIG_RESOURCE_TOPIC",
        name: topic,
        allowDeletion,
        ...(usesDefault ? { unset: [key] } : { set: { [key]: value } }),
      });
      return `The setting ${key} of the topic ${topic} was changed.`;
    } catch (error) {
      const { causeCode, message } = toApiError(error);
      if (causeCode !== "DELETION_NOT_ALLOWED") throw error;
      // The last sentence is advice for the command line.
      setRefusal({ change, text: sentence(message.replace(/ If you want this.*/, "")) });
    }
  }
  const options = { ...(usesDefault ? { unset: key } : { set: `${key}=${value}` }), "allow-deletion": allowDeletion };
  const hint = key.endsWith(".ms")
    ? "A number with the unit ms, s, m, h or d, such as 3d."
    : key.endsWith(".bytes")
      ? "A number of bytes, or a size such as 512MiB."
      : undefined;
  return (
    <Dialog
      title={`Change ${key}`}
      action="Save"
      isDangerous={needsConsent}
      isDisabled={needsConsent && !allowDeletion}
      close={close}
      submit={submit}
      command={command("topic alter", [topic], options)}
    >
      <p className="muted">{setting.documentation}</p>
      <Field label="Value" hint={hint}>
        <input className="form-control mono" disabled={usesDefault} {...bind(input, setInput)} />
      </Field>
      <Check checked={usesDefault} set={setUsesDefault}>
        Use the default: {settingText(key, setting.defaultValue) || "empty"}
      </Check>
      {needsConsent && (
        <Notice tone="warning" title="Please confirm this change.">
          <p className="mb-2">{refusal.text}</p>
          <Check checked={allowDeletion} set={(checked) => setAcceptedChange(checked ? change : undefined)}>
            Allow this change to delete records
          </Check>
        </Notice>
      )}
    </Dialog>
  );
}
