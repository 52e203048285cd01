import { call } from "../data/api";
import { intervalForSize } from "../data/cluster";
import type { BucketReport, BucketStatus, BucketTopic } from "../data/messages";
import { sum } from "../data/series";
import { Source, useSource } from "../data/source";
import { isInternal } from "../data/topics";
import { FindingNotice } from "../overview/overview";
import { Badge, Card, ChangeButton, CommandLine, Empty, Figures, Loaded } from "../parts/basics";
import { Dialog } from "../parts/dialog";
import { Column, numberColumn, Table } from "../parts/table";
import { View } from "../parts/view";
import { command } from "../text/command";
import { duration, number, size } from "../text/format";

const status = new Source(() => call<BucketStatus>("GetBucket"), intervalForSize);

const USES = { NONE: "No backup", TIERED: "Tiered", BACKUP: "Backup", DRAINING: "Draining" };

function BackupDialog({ topic, close }: { topic: string; close: () => void }) {
  async function submit() {
    const set = { "remote.storage.enable": "true" };
    await call("AlterConfigs", { resource: "CONFIG_RESOURCE_TOPIC", name: topic, set });
    return `The brokers now upload the records of ${topic}.`;
  }
  return (
    <Dialog
      title={`Back up ${topic}`}
      action="Start backup"
      close={close}
      submit={submit}
      command={command("topic alter", [topic], { set: "remote.storage.enable=true" })}
    >
      <p>The brokers will upload the existing and all new records of the topic to the bucket.</p>
    </Dialog>
  );
}

const columns: Column<BucketTopic>[] = [
  { title: "Topic", order: (row) => row.name, cell: (row) => <span className="name">{row.name}</span> },
  {
    title: "In the bucket",
    order: (row) => row.use,
    cell: ({ use }) => <Badge tone={use === "TIERED" || use === "BACKUP" ? "good" : "warning"}>{USES[use]}</Badge>,
  },
  numberColumn("Size in the bucket", (row) => (row.use === "NONE" ? undefined : row.bytes), size),
  {
    title: "",
    isNumber: true,
    cell: ({ name, use }) =>
      (use === "NONE" || use === "DRAINING") &&
      !isInternal(name) && (
        <ChangeButton
          look="btn-plain btn-sm"
          label={`Back up ${name}`}
          dialog={(close) => <BackupDialog topic={name} close={close} />}
        >
          Back up
        </ChangeButton>
      ),
  },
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
