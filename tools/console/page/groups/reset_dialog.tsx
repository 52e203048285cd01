import { useEffect, useState } from "react";
import { toApiError } from "../data/api";
import { placement } from "../data/cluster";
import type { GroupDetails } from "../data/messages";
import { Reading, useSource } from "../data/source";
import { bind, Check, CommandLine, Field, Loaded, Notice } from "../parts/basics";
import { Dialog } from "../parts/dialog";
import { PartitionOptions } from "../records/query_form";
import { visible, visibleText } from "../text/bytes";
import { command } from "../text/command";
import { number } from "../text/format";
import { commitPlan, NewOffset, planReset, Reset, undoCommands } from "./reset_plan";
import { ResetPreview } from "./reset_preview";
import { useTarget } from "./reset_target";

/** Returns the plan for the present input, never one for an earlier input. */
function usePlan(group: GroupDetails, reset?: Reset): Reading<NewOffset[]> {
  // Members change the offsets all the time, but a reset is possible only after they have stopped.
  const input = JSON.stringify([reset, group.summary.members > 0 || group.partitions.map((row) => row.committed)]);
  const [plan, setPlan] = useState<Reading<NewOffset[]> & { input?: string }>({});
  useEffect(() => {
    const controller = new AbortController();
    const ask = () =>
      planReset(reset!, group.partitions, controller.signal).then(
        (data) => setPlan({ input, data }),
        (error) => controller.signal.aborted || setPlan({ input, error: toApiError(error) }),
      );
    // A search by time reads from disks, so it waits until the user has stopped typing.
    const timer = reset && setTimeout(ask, 250);
    return () => {
      clearTimeout(timer);
      controller.abort();
    };
  }, [input]);
  return plan.input === input ? plan : {};
}

/** Returns the fields in which the user chooses the partitions, and the choice. An empty text stands for all. */
function useScope(group: GroupDetails) {
  const { topics } = group.summary;
  const [topic, setTopic] = useState(topics.length === 1 ? topics[0] : "");
  const [partition, setPartition] = useState("");
  const topicIds = new Map(useSource(placement).data?.topics.map((each) => [each.name, each.topicId]));
  const ofTopic = group.partitions.filter((row) => !topic || row.topic === topic);
  const partitions = ofTopic
    .filter((row) => !partition || row.partition === Number(partition))
    .map((row) => ({ topic: row.topic, topicId: topicIds.get(row.topic), partition: row.partition }));
  const fields = (
    <div className="fields">
      <Field label="Topic">
        <select className="form-select" {...bind(topic, (value) => (setTopic(value), setPartition("")))}>
          {topics.length > 1 && <option value="">All topics of the group</option>}
          {topics.map((each) => (
            <option key={each}>{each}</option>
          ))}
        </select>
      </Field>
      <Field label="Partition">
        <select className="form-select" disabled={!topic} {...bind(partition, setPartition)}>
          <option value="">All partitions</option>
          <PartitionOptions count={topic ? ofTopic.length : 0} />
        </select>
      </Field>
    </div>
  );
  return { fields, topics: topic ? [topic] : topics, partition, partitions };
}

const UndoCommands = ({ commands }: { commands: string[] }) => (
  <CommandLine text={commands.join("\n")} title="The commands that take the reset back" />
);

/** The group does not keep its old offsets, so these commands are the only way back. */
function ResetOutcome({ message, undo }: { message: string; undo: string[] }) {
  if (undo.length === 0) return <Notice tone="good">The group had these offsets already, so nothing has changed.</Notice>;
  return (
    <>
      <Notice tone="good">{visibleText(message)}</Notice>
      <h3>How to take this back</h3>
      <p className="muted">
        Run this while the consumers are stopped. Copy it now, because the console does not keep the old offsets.
      </p>
      <UndoCommands commands={undo} />
    </>
  );
}

export function ResetDialog({ group, close }: { group: GroupDetails; close: () => void }) {
  const { name, members } = group.summary;
  const { fields, target, options } = useTarget();
  const scope = useScope(group);
  // A user who goes back in time does not expect that a lagging partition jumps forward.
  const [prefersNoSkip, setPrefersNoSkip] = useState(true);
  const neverSkips = target?.kind === "time" && prefersNoSkip;
  const plan = usePlan(group, target && { partitions: scope.partitions, target, noSkip: neverSkips });
  const commands = scope.topics.map((topic) =>
    command("offsets set", [name, topic], { ...options, partition: scope.partition, "no-skip": neverSkips }),
  );
  const undo = undoCommands(name, plan.data ?? [], group.partitions);
  const [outcome, setOutcome] = useState<{ message: string; undo: string[] }>();
  const dialog = {
    title: `Reset the offsets of ${visible(name)}`,
    action: "Reset offsets",
    isWide: true,
    close,
    submit: async () => void setOutcome({ message: await commitPlan(name, plan.data!), undo }),
    command: commands.join("\n"),
  };
  if (outcome) {
    return (
      <Dialog {...dialog} isDone>
        <ResetOutcome {...outcome} />
      </Dialog>
    );
  }
  return (
    <Dialog {...dialog} isDisabled={!plan.data || members > 0} commandTitle="The same reset as a command">
      {members > 0 && (
        <Notice
          tone="warning"
          title={`Stop the ${members === 1 ? "consumer" : `${number(members)} consumers`} of this group first.`}
        >
          A running consumer would overwrite the new offsets. You can continue here when the group has no members.
        </Notice>
      )}
      {fields}
      {scope.fields}
      {target?.kind === "time" && (
        <Check checked={prefersNoSkip} set={setPrefersNoSkip}>
          Never skip unread records
        </Check>
      )}
      <h3>Preview</h3>
      {target ? (
        <Loaded reading={plan}>{(data) => <ResetPreview plan={data} group={group} />}</Loaded>
      ) : (
        <p className="muted">Enter an offset or a time in the past to see the preview.</p>
      )}
      {undo.length > 0 && (
        <details>
          <summary>How to take this back</summary>
          <UndoCommands commands={undo} />
        </details>
      )}
    </Dialog>
  );
}
