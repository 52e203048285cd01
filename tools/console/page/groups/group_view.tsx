import { useMemo } from "react";
import { call } from "../data/api";
import { GroupReading, groupSource } from "../data/groups";
import type { Member, PartitionLag } from "../data/messages";
import { useSource } from "../data/source";
import { isCompacted, settingsSource } from "../data/topics";
import { Card, ChangeButton, Empty, Figures, Loaded, Notice } from "../parts/basics";
import { LiveChart } from "../parts/chart";
import { Dialog } from "../parts/dialog";
import { Link, navigate, topicUrl } from "../parts/router";
import { Column, numberColumn, Table } from "../parts/table";
import { View } from "../parts/view";
import { visible } from "../text/bytes";
import { command } from "../text/command";
import { compactNumber, duration, number, ranges, UNKNOWN } from "../text/format";
import { DeadLetters } from "./dead_letters";
import { lagText, StateBadge, Trend } from "./lag";
import { QueueFigures, QueuePartitions } from "./queue";
import { ResetDialog } from "./reset_dialog";

const keyOf = (row: { topic: string; partition: number }) => `${row.topic}/${row.partition}`;
const nameOf = (member: Member) => visible(member.instanceId || member.clientId || member.memberId);
const lagTime = (ms?: number | string) => (Number(ms) === 0 ? "0 s" : duration(ms));

function Partitions({ group }: { group: GroupReading }) {
  const owners = new Map(
    group.description.members.flatMap((member) =>
      member.assignment.flatMap(({ topic, partitions }) =>
        partitions.map((partition) => [keyOf({ topic, partition }), nameOf(member)]),
      ),
    ),
  );
  const nextRecord = (row: PartitionLag) =>
    `${topicUrl(row.topic)}?start=offset&at=${row.committed}&partition=${row.partition}`;
  const columns: Column<PartitionLag>[] = [
    {
      title: "Partition",
      order: keyOf,
      cell: (row) => (
        <>
          <Link className="name" href={topicUrl(row.topic)}>
            {row.topic}
          </Link>{" "}
          <span className="muted">/</span> {row.partition}
        </>
      ),
    },
    {
      title: "Member",
      order: (row) => owners.get(keyOf(row)) ?? "",
      cell: (row) => <span className="wraps">{owners.get(keyOf(row)) ?? UNKNOWN}</span>,
      isMinor: true,
    },
    {
      ...numberColumn("Committed offset", (row) => row.committed, number, true),
      cell: (row) =>
        Number(row.lag) > 0 ? (
          <Link href={nextRecord(row)} title="Show the records that the group reads next">
            {number(row.committed)}
          </Link>
        ) : (
          number(row.committed)
        ),
    },
    numberColumn("End offset", (row) => row.highWatermark, number, true),
    numberColumn("Lag in records", (row) => row.lag),
    numberColumn(
      "Lag in time",
      (row) => row.lagMs,
      (ms) => lagTime(ms ?? undefined),
    ),
    {
      title: "Trend",
      cell: (row) => <Trend members={group.summary.members} series={group.lags.get(keyOf(row))} />,
      isMinor: true,
    },
  ];
  return (
    <Card title="Partitions">
      {group.partitions.length > 0 ? (
        <Table rows={group.partitions} columns={columns} keyOf={keyOf} />
      ) : (
        <Empty icon="topics" title="The group has no offsets and no partitions" />
      )}
    </Card>
  );
}

function Members({ members, type }: { members: Member[]; type: string }) {
  const protocolOf = (member: Member) => (member.isClassic ? "classic" : type);
  const columns: Column<Member>[] = [
    { title: "Client", order: nameOf, cell: (member) => <span className="name">{nameOf(member)}</span> },
    { title: "Host", order: (member) => member.clientHost, cell: (member) => member.clientHost },
    { title: "Protocol", order: protocolOf, cell: protocolOf, isMinor: true },
    {
      title: "Member id",
      cell: (member) => <span className="mono muted wraps">{visible(member.memberId)}</span>,
      isMinor: true,
    },
    {
      title: "Partitions",
      cell: (member) =>
        member.assignment.map(({ topic, partitions }) => (
          <span key={topic} className="chip">
            {topic} {ranges(partitions)}
          </span>
        )),
    },
  ];
  return (
    <Card title={type === "share" ? "Workers" : "Members"}>
      {members.length > 0 ? (
        <Table rows={members} columns={columns} keyOf={(member) => member.memberId} />
      ) : (
        <Empty icon="groups" title={`No ${type === "share" ? "worker" : "consumer"} is running`}>
          The group keeps its offsets, and continues there when a consumer joins.
        </Empty>
      )}
    </Card>
  );
}

function GroupContents({ group }: { group: GroupReading }) {
  const { summary } = group;
  const topics = summary.topics.slice(0, 50);
  const settings = useSource(useMemo(() => settingsSource(topics), [topics.join()])).data;
  const hasCompactedLag = group.partitions.some((row) => Number(row.lag) > 0 && isCompacted(settings?.get(row.topic)));
  const times = group.partitions.flatMap((row) => (row.lagMs === undefined ? [] : [Number(row.lagMs)]));
  return (
    <>
      {group.shareSum ? (
        <QueueFigures sum={group.shareSum} />
      ) : (
        <Figures
          figures={[
            ["Lag in records", lagText(summary)],
            ["Lag in time", lagTime(times.length > 0 ? times.reduce((a, b) => Math.max(a, b)) : undefined)],
            ["Trend", <Trend members={group.summary.members} series={group.lag} />],
            ["Members", number(summary.members)],
            ["Coordinator", `Broker ${group.description.coordinator}`],
          ]}
        />
      )}
      {summary.lagNote && (
        <Notice tone={summary.isLagPartial ? "warning" : "accent"} title="The lag is not exact.">
          The group has {summary.lagNote}.
        </Notice>
      )}
      {hasCompactedLag && <Notice tone="accent">The lag also counts records that compaction has removed.</Notice>}
      {group.shareSum && <DeadLetters queue={summary} />}
      <LiveChart
        title="Lag"
        note="Since this page was opened"
        lines={[{ label: "Unread records", points: group.lag }]}
        format={compactNumber}
        emptyText="The lag is not known for all partitions."
      />
      {group.shareSum ? <QueuePartitions partitions={group.sharePartitions} /> : <Partitions group={group} />}
      <Members members={group.description.members} type={summary.type} />
    </>
  );
}

function DeleteGroupDialog({ name, close }: { name: string; close: () => void }) {
  async function submit() {
    await call("DeleteGroup", { group: name });
    navigate("/groups");
    return `The group ${name} was deleted.`;
  }
  return (
    <Dialog
      title={`Delete the group ${visible(name)}`}
      action="Delete group"
      isDangerous
      close={close}
      submit={submit}
      command={command("group delete", [name])}
    >
      <Notice tone="warning">
        This deletes the committed offsets of the group. Its consumers then start where their reset policy says, which
        may skip records.
      </Notice>
    </Dialog>
  );
}

export function GroupView({ name }: { name: string }) {
  const reading = useSource(useMemo(() => groupSource(name), [name]));
  const group = reading.data;
  const actions = group && (
    <>
      <ChangeButton icon="delete" dialog={(close) => <DeleteGroupDialog name={name} close={close} />}>
        Delete group
      </ChangeButton>
      {group.partitions.length > 0 && (
        <ChangeButton look="btn-primary" icon="reset" dialog={(close) => <ResetDialog group={group} close={close} />}>
          Reset offsets
        </ChangeButton>
      )}
    </>
  );
  return (
    <View
      title={name}
      parent={group?.shareSum ? { title: "Queues", url: "/queues" } : { title: "Groups", url: "/groups" }}
      badge={group && <StateBadge state={group.summary.state} />}
      actions={actions}
      command={command(group?.shareSum ? "queue describe" : "group describe", [name])}
    >
      <Loaded reading={reading}>{(data) => <GroupContents group={data} />}</Loaded>
    </View>
  );
}
