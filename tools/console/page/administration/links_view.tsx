import { call } from "../data/api";
import { intervalForSize } from "../data/cluster";
import type { LinkedGroup, LinkedTopic, LinkProgress, LinkStatus } from "../data/messages";
import { Source, useSource } from "../data/source";
import { FindingNotice } from "../overview/overview";
import { Badge, Card, ChangeButton, CommandLine, Empty, Figures, Loaded, Meter, Notice, Tone } from "../parts/basics";
import { Dialog } from "../parts/dialog";
import { Link, topicUrl } from "../parts/router";
import { Column, numberColumn, Table } from "../parts/table";
import { View } from "../parts/view";
import { visibleText } from "../text/bytes";
import { command } from "../text/command";
import { byteRate, capitalized, counted, duration, number, sentence, UNKNOWN } from "../text/format";

const status = new Source(() => call<{ links: LinkStatus[] }>("GetLinks"), intervalForSize);

const MAX_PROBLEMS = 10;
const TONES: Record<LinkedTopic["state"], Tone> = {
  COPYING: "good",
  STARTING: "accent",
  FAILING: "warning",
  PAUSED: "warning",
  STOPPED: "bad",
  PROMOTED: "neutral",
};

/** A lag without some partitions would look like progress, so it counts as unknown. */
const ifComplete = (progress?: LinkProgress) => (progress?.unknownPartitions ? undefined : progress);
const progressOf = (topic: LinkedTopic) => (topic.state === "PROMOTED" ? undefined : ifComplete(topic.progress));

function CopyMeter({ progress }: { progress?: LinkProgress }) {
  if (!progress) return <>{UNKNOWN}</>;
  const missing = Number(progress.lag) / Math.max(1, Number(progress.sourceOffsets));
  return <Meter share={Math.max(0, 1 - missing)} label="Copied" />;
}

const topicColumns: Column<LinkedTopic>[] = [
  { title: "Topic", order: (row) => row.name, cell: (row) => <Link href={topicUrl(row.name)}>{row.name}</Link> },
  {
    title: "State",
    order: (row) => row.state,
    cell: ({ state }) => <Badge tone={TONES[state]}>{capitalized(state.toLowerCase())}</Badge>,
  },
  { title: "Copied", cell: (row) => <CopyMeter progress={progressOf(row)} /> },
  numberColumn("Lag", (row) => progressOf(row)?.lag),
  numberColumn("Behind", (row) => progressOf(row)?.lagMs, duration, true),
  numberColumn("Speed", (row) => progressOf(row)?.bytesPerSecond, byteRate, true),
  numberColumn("Remaining", (row) => progressOf(row)?.remainingMs, duration, true),
];

function offsetsText({ hasMoved, differingPartitions }: LinkedGroup) {
  if (hasMoved) return "Moved";
  return differingPartitions ? `Other offsets in ${counted(differingPartitions, "partition")}` : "Same offsets";
}

const groupColumns: Column<LinkedGroup>[] = [
  { title: "Group", order: (row) => row.name, cell: (row) => <span className="name">{visibleText(row.name)}</span> },
  { title: "At the source", cell: (row) => (row.hasMembersAtSource ? "Running" : "Stopped") },
  { title: "Here", order: offsetsText, cell: offsetsText },
];

/** Shows the problems that no finding mentions yet, each of them once. */
function Problems({ link, topics, sync, findings }: LinkStatus) {
  const subjects = new Map([sync?.problem ?? "", ...(sync?.omissions ?? [])].map((text) => [text, ""]));
  for (const { name, partitions } of topics) {
    for (const { partition, problem } of partitions)
      subjects.set(problem, subjects.has(problem) ? "" : `${name}-${partition}: `);
  }
  const problems = [...subjects].filter(([text]) => text && !findings.some(({ cause }) => cause.includes(text)));
  if (!problems.length) return null;
  return (
    <Notice tone="warning" title={`The link ${link.name} has ${counted(problems.length, "problem")}.`}>
      {problems.slice(0, MAX_PROBLEMS).map(([text, subject]) => (
        <div key={text}>{visibleText(subject + sentence(text))}</div>
      ))}
      {topics.some(({ state }) => state === "STOPPED") ? (
        <CommandLine title="Lets the stopped partitions continue" text={command("link repair", [link.name])} />
      ) : (
        <CommandLine title="Shows the details" text={command("link describe", [link.name], { partitions: true })} />
      )}
    </Notice>
  );
}

function PauseButton({ link }: Pick<LinkStatus, "link">) {
  const pauses = !link.settings?.isPaused;
  const verb = pauses ? "Pause" : "Resume";
  async function submit() {
    await call("AlterLink", { name: link.name, settings: { isPaused: pauses } });
    return `The link ${link.name} ${pauses ? "is paused" : "copies again"}.`;
  }
  const dialog = (close: () => void) => (
    <Dialog
      title={`${verb} the link ${link.name}`}
      action={`${verb} link`}
      close={close}
      submit={submit}
      command={command(`link ${verb.toLowerCase()}`, [link.name])}
    >
      <p>A paused link copies nothing. It misses the records that the source deletes meanwhile.</p>
    </Dialog>
  );
  return (
    <ChangeButton look="btn-plain btn-sm" label={`${verb} ${link.name}`} dialog={dialog}>
      {verb}
    </ChangeButton>
  );
}

function LinkCards(data: LinkStatus) {
  const { link, topics, sync } = data;
  const progress = link.isFinished ? undefined : ifComplete(data.progress);
  return (
    <>
      {data.findings.map((finding, index) => (
        <FindingNotice key={index} finding={finding} />
      ))}
      <Problems {...data} />
      <Card
        title={<span className="name">{`${link.name} from ${link.bootstrap.join(", ")}`}</span>}
        actions={!link.isFinished && <PauseButton link={link} />}
      >
        <Figures
          figures={[
            ["Lag in offsets", number(progress?.lag)],
            ["Behind", duration(progress?.lagMs)],
            ["Speed", byteRate(progress?.bytesPerSecond)],
            ["Remaining time", duration(progress?.remainingMs)],
            ["Copied ACLs", number(data.copiedAcls)],
          ]}
        />
      </Card>
      <Card title={`Topics of ${link.name}`}>
        <Table rows={topics} columns={topicColumns} keyOf={(row) => row.name} />
      </Card>
      {sync && sync.groups.length > 0 && (
        <Card title={`Groups of ${link.name}`}>
          <Table rows={sync.groups} columns={groupColumns} keyOf={(row) => row.name} />
        </Card>
      )}
    </>
  );
}

const NoLinks = () => (
  <Card>
    <Empty icon="links" title="The cluster has no links">
      A link copies topics from Kafka or from another Conclave, with the same offsets.
      <CommandLine text={command("link check", [], { from: "HOST:PORT" })} />
    </Empty>
  </Card>
);

export function LinksView() {
  return (
    <View title="Links" command={command("link describe")}>
      <Loaded reading={useSource(status)}>
        {({ links }) => (links.length ? links.map((it) => <LinkCards key={it.link.name} {...it} />) : <NoLinks />)}
      </Loaded>
    </View>
  );
}
