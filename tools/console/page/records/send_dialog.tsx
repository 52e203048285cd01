import { useState } from "react";
import { call } from "../data/api";
import type { Topic } from "../data/messages";
import { bind, Check, Field } from "../parts/basics";
import { Dialog } from "../parts/dialog";
import { toBase64 } from "../text/bytes";
import { command, quote } from "../text/command";
import { linesOf, pairsOf } from "../topics/topic_dialogs";
import { PartitionOptions } from "./query_form";

export function SendDialog({ topic, close, onSent }: { topic: Topic; close: () => void; onSent: () => void }) {
  const [key, setKey] = useState("");
  const [value, setValue] = useState("");
  const [isTombstone, setTombstone] = useState(false);
  const [headers, setHeaders] = useState("");
  const [partition, setPartition] = useState("");
  async function submit() {
    const record = {
      key: key ? toBase64(key) : undefined,
      value: isTombstone ? undefined : toBase64(value),
      headers: pairsOf(headers).map(([name, text]) => ({ key: name, value: toBase64(text) })),
    };
    const sent = await call<{ partition: number; offset: string }>("SendRecord", {
      topic: topic.name,
      partition: partition ? Number(partition) : undefined,
      record,
    });
    onSent();
    return `The record was stored in partition ${sent.partition} at offset ${sent.offset}.`;
  }
  const options = { header: linesOf(headers), partition };
  const produce = isTombstone
    ? `printf '%s\\n' ${quote(JSON.stringify({ key: key || null, value: null }))} | ${command("produce", [topic.name], { format: "json", ...options })}`
    : `printf %s ${quote(value)} | ${command("produce", [topic.name], { format: "raw", key, ...options })}`;
  return (
    <Dialog
      title={`Send a record to ${topic.name}`}
      action="Send"
      isWide
      close={close}
      submit={submit}
      command={produce}
    >
      <div className="fields">
        <Field label="Key" hint="Optional.">
          <input className="form-control mono" {...bind(key, setKey)} />
        </Field>
        <Field label="Partition">
          <select className="form-select" {...bind(partition, setPartition)}>
            <option value="">Chosen by the key</option>
            <PartitionOptions count={topic.partitions.length} />
          </select>
        </Field>
      </div>
      <Field label="Value">
        <textarea rows={5} className="form-control mono" disabled={isTombstone} {...bind(value, setValue)} />
      </Field>
      <Check checked={isTombstone} set={setTombstone}>
        Send a null value, which deletes the key in a compacted topic
      </Check>
      <Field label="Headers" hint="Optional. One header on each line.">
        <textarea rows={2} className="form-control mono" placeholder="name=value" {...bind(headers, setHeaders)} />
      </Field>
    </Dialog>
  );
}
