import type { Move, Partition, PartitionUsage, Topic } from "../data/messages";
import { Card, ChangeButton } from "../parts/basics";
import { Link, topicUrl } from "../parts/router";
import { Column, numberColumn, Table } from "../parts/table";
import { number, size } from "../text/format";
import { AddPartitionsDialog } from "./topic_dialogs";
import { HealthBadge } from "./topic_health";

export function PartitionsTab({
  topic,
  moves,
  usages = [],
}: {
  topic: Topic;
  moves: Move[];
  usages?: PartitionUsage[];
}) {
  const usage = (row: Partition): PartitionUsage | undefined => usages[row.partition];
  const replicas = (row: Partition) =>
    row.replicas.map((broker) => (
      <span key={broker} className={`chip ${row.isr.includes(broker) ? "" : "tone-warning"}`}>
        {broker}
        {row.isr.includes(broker) ? "" : " not in sync"}
      </span>
    ));
  const columns: Column<Partition>[] = [
    {
      title: "Partition",
      order: (row) => row.partition,
      cell: (row) => (
        <Link className="name" href={`${topicUrl(topic.name)}?partition=${row.partition}`}>
          {row.partition}
        </Link>
      ),
    },
    { title: "Health", cell: (row) => <HealthBadge partitions={[row]} moves={moves} /> },
    { title: "Leader", order: (row) => row.leader, cell: (row) => (row.leader < 0 ? "None" : `Broker ${row.leader}`) },
    { title: "Replicas on brokers", cell: replicas, isMinor: true },
    numberColumn("Start offset", (row) => usage(row)?.logStartOffset, number, true),
    numberColumn("End offset", (row) => usage(row)?.highWatermark),
    numberColumn("Size", (row) => usage(row)?.sizeBytes, size, true),
  ];
  const add = (
    <ChangeButton
      look="btn-plain btn-sm"
      icon="plus"
      dialog={(close) => <AddPartitionsDialog topic={topic} close={close} />}
    >
      Add partitions
    </ChangeButton>
  );
  return (
    <Card title="Partitions" actions={add}>
      <Table rows={topic.partitions} columns={columns} keyOf={(row) => row.partition} />
    </Card>
  );
}
