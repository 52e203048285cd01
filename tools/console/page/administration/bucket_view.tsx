import { call } from "../data/api";
import { intervalForSize } from "../data/cluster";
import type { BucketReport, BucketStatus, BucketTopic } from "../data/messages";
import { sum } from "../data/series";
import { Source, useSource } from "../data/source";
import { FindingNotice } from "../overview/overview";
import { Badge, Card, CommandLine, Empty, Figures, Loaded } from "../parts/basics";
import { Column, numberColumn, Table } from "../parts/table";
import { View } from "../parts/view";
import { command } from "../text/command";
import { duration, number, size } from "../text/format";

const status = new Source(() => call<BucketStatus>("GetBucket"), intervalForSize);

const USES = { NONE: "No backup", TIERED: "Tiered", BACKUP: "Backup", DRAINING: "Draining" };

const columns: Column<BucketTopic>[] = [
  { title: "Topic", order: (row) => row.name, cell: (row) => <span className="name">{row.name}</span> },
  {
    title: "In the bucket",
    order: (row) => row.use,
    cell: ({ use }) => <Badge tone={use === "TIERED" || use === "BACKUP" ? "good" : "warning"}>{USES[use]}</Badge>,
  },
  numberColumn("Size", (row) => row.bytes, size),
];

function Totals({ topics, brokers }: BucketStatus) {
  const reports = Object.values(brokers);
  const uploads = reports.flatMap((report) => report.uploads);
  const total = (values: (report: BucketReport) => unknown[]) => sum(reports.flatMap(values).map(Number));
  return (
    <Figures
      figures={[
        ["Stored records", size(sum(topics.map((topic) => Number(topic.bytes))))],
        ["Waiting for upload", size(sum(uploads.map((shard) => Number(shard.lagBytes))))],
        ["Longest wait", duration(Math.max(0, ...uploads.map((shard) => Number(shard.lagMs))))],
        ["Uploaded", size(total((report) => [report.writtenBytes]))],
        ["Downloaded", size(total((report) => [report.readBytes]))],
        ["Requests", number(total((report) => Object.values(report.requests)))],
        ["Failed requests", number(total((report) => Object.values(report.errors)))],
      ]}
    />
  );
}

function Contents(data: BucketStatus) {
  if (!data.bucket) {
    return (
      <Card>
        <Empty icon="bucket" title="The cluster has no bucket">
          A bucket keeps old records cheaply, and has a backup of the cluster.
          <CommandLine text={command("bucket set", ["URL"])} />
        </Empty>
      </Card>
    );
  }
  return (
    <>
      {data.findings.map((finding, index) => (
        <FindingNotice key={index} finding={finding} />
      ))}
      <Card title={<span className="name">{data.bucket.url}</span>}>
        <Totals {...data} />
      </Card>
      <Card title="Topics">
        <Table rows={data.topics} columns={columns} keyOf={(row) => row.name} />
      </Card>
    </>
  );
}

export function BucketView() {
  return (
    <View title="Bucket" command={command("bucket status")}>
      <Loaded reading={useSource(status)}>{(data) => <Contents {...data} />}</Loaded>
    </View>
  );
}
