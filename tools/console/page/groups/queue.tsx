// The numbers of a share group.
import type { SharePartition } from "../data/messages";
import { Card, Empty, Figures, Notice } from "../parts/basics";
import { Link, topicUrl } from "../parts/router";
import { Column, numberColumn, Table } from "../parts/table";
import { visible } from "../text/bytes";
import { duration, number, sentence } from "../text/format";

const keyOf = (row: SharePartition) => `${row.topic}/${row.partition}`;
/** Only the leader knows the states of the unfinished records. */
const ifAnswered = (row: SharePartition) => (row.error?.message ? undefined : row);

export function QueueFigures({ sum }: { sum: SharePartition }) {
  return (
    <>
      <Figures
        figures={[
          ["Waiting", number(ifAnswered(sum)?.waiting)],
          ["Locked", number(ifAnswered(sum)?.locked)],
          ["Delayed", number(ifAnswered(sum)?.delayed)],
          ["Dead letters so far", number(sum.totals?.deadLetters)],
          ["Oldest record", duration(sum.oldestAgeMs)],
        ]}
      />
      {sum.deadLetterProblem && (
        <Notice tone="warning" title={`Dead letters cannot be written (${number(sum.archiving)} waiting).`}>
          {sentence(visible(sum.deadLetterProblem))}
        </Notice>
      )}
    </>
  );
}

export function QueuePartitions({ partitions }: { partitions: SharePartition[] }) {
  const columns: Column<SharePartition>[] = [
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
    numberColumn("Waiting", (row) => ifAnswered(row)?.waiting),
    numberColumn("Locked", (row) => ifAnswered(row)?.locked, number, true),
    numberColumn("Delayed", (row) => ifAnswered(row)?.delayed, number, true),
    numberColumn("Oldest", (row) => row.oldestAgeMs, duration),
    numberColumn("Accepted", (row) => row.totals?.accepted, number, true),
    numberColumn("Dead", (row) => row.totals?.deadLetters),
    numberColumn("Discarded", (row) => row.totals?.discarded, number, true),
    numberColumn("Deleted unread", (row) => row.totals?.deleted, number, true),
  ];
  return (
    <Card title="Partitions">
      {partitions.length > 0 ? (
        <Table rows={partitions} columns={columns} keyOf={keyOf} />
      ) : (
        <Empty icon="topics" title="The group has not read any partition" />
      )}
    </Card>
  );
}
