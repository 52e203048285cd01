import { useMemo } from "react";
import { brokers, brokerTraffic, placement, PlacementHistory } from "../data/cluster";
import type { Broker, Directory, Partition } from "../data/messages";
import { useSource } from "../data/source";
import { isInternal } from "../data/topics";
import { Badge, Card, Empty, ErrorNotice, Figures, Loaded, Loading, Notice } from "../parts/basics";
import { Link, topicUrl } from "../parts/router";
import { Column, numberColumn, Table, useFilter } from "../parts/table";
import { View } from "../parts/view";
import { command } from "../text/command";
import { capitalized, enumWords, number, sentence, size, UNKNOWN } from "../text/format";
import { BrokerBadge } from "./brokers";
import { TrafficCharts } from "./traffic_charts";

const PARENT = { title: "Overview", url: "/" };

type Replica = Partition & { topic: string };

function DirectoryState({ directory }: { directory: Directory }) {
  const state = enumWords(directory.state, "DIRECTORY_STATE_");
  return (
    <>
      <Badge tone={state === "online" ? "good" : "bad"}>{capitalized(state)}</Badge> {directory.problem}
    </>
  );
}

const DIRECTORY_COLUMNS: Column<Directory>[] = [
  { title: "Path", cell: (row) => <span className="mono text-break">{row.path}</span> },
  { title: "State", cell: (row) => <DirectoryState directory={row} /> },
  numberColumn("Free", (row) => row.freeBytes, size),
  numberColumn("Disk size", (row) => row.totalBytes, size, true),
];

function Replicas({ id, replicas }: { id: number; replicas: Replica[] }) {
  const [filter, matches] = useFilter("Filter by topic");
  const role = (row: Replica) => (row.leader === id ? "Leader" : row.isr.includes(id) ? "Follower" : "Not in sync");
  const tones = { Leader: "accent", Follower: "neutral", "Not in sync": "warning" } as const;
  const columns: Column<Replica>[] = [
    {
      title: "Topic",
      order: (row) => row.topic,
      cell: (row) => (
        <Link className="name" href={topicUrl(row.topic, "partitions")}>
          {row.topic}
        </Link>
      ),
    },
    numberColumn("Partition", (row) => row.partition),
    { title: "Role", order: role, cell: (row) => <Badge tone={tones[role(row)]}>{role(row)}</Badge> },
    { title: "Leader", cell: (row) => (row.leader < 0 ? "None" : `Broker ${row.leader}`), isMinor: true },
    { title: "In sync on brokers", cell: (row) => row.isr.join(", ") || "None", isMinor: true },
  ];
  const rows = replicas.filter((row) => matches(row.topic));
  return (
    <Card title="Replicas" actions={replicas.length > 0 && filter}>
      {rows.length > 0 ? (
        <Table rows={rows} columns={columns} keyOf={(row) => `${row.topic}/${row.partition}`} />
      ) : (
        <Empty icon="search" title={replicas.length > 0 ? "No topic matches" : "This broker has no replicas"} />
      )}
    </Card>
  );
}

function KnownBroker({ broker, replicas, isActive }: { broker: Broker; replicas: Replica[]; isActive: boolean }) {
  const id = broker.brokerId;
  const { data, error } = useSource(useMemo(() => brokerTraffic(id), [id]));
  const state = data?.brokers[0];
  const directories = state?.description?.directories ?? [];
  return (
    <View
      title={`Broker ${id}`}
      parent={PARENT}
      badge={<BrokerBadge broker={broker} isActive={isActive} state={state} />}
      command={command("broker describe", [id])}
    >
      {!isActive && (
        <Notice tone="bad" title="This broker is down.">
          Check its machine and its log, and start it again. Its replicas then catch up by themselves. Only if it will
          never return, run <code>{command("broker decommission", [id])}</code>.
        </Notice>
      )}
      {isActive && state?.error && <Notice tone="bad">{sentence(state.error.message)}</Notice>}
      {error && <ErrorNotice error={error} />}
      <Figures
        figures={[
          ["Replicas", number(replicas.length)],
          ["Leads", number(replicas.filter((row) => row.leader === id).length)],
          ["Not in sync", number(replicas.filter((row) => !row.isr.includes(id)).length)],
          ["Rack", broker.rack || UNKNOWN],
        ]}
      />
      <div className="muted">
        {broker.endpoint && `Address: ${broker.endpoint} · `}
        <Link href={`/settings?broker=${id}`}>Settings of this broker</Link>
      </div>
      {isActive && !error?.isDenial && (
        <div className={`charts ${error ? "old" : ""}`}>
          <TrafficCharts data={data} />
        </div>
      )}
      {directories.length > 0 && (
        <Card title="Data directories">
          <Table rows={directories} columns={DIRECTORY_COLUMNS} keyOf={(row) => row.path} />
        </Card>
      )}
      <Replicas id={id} replicas={replicas} />
    </View>
  );
}

/** Lists internal topics last, because their partitions would fill the first page. */
const replicasOn = (id: number, all?: PlacementHistory): Replica[] =>
  [...(all?.topics ?? [])]
    .sort((a, b) => Number(isInternal(a.name)) - Number(isInternal(b.name)))
    .flatMap(({ name, partitions }) =>
      partitions.filter((each) => each.replicas.includes(id)).map((each) => ({ ...each, topic: name })),
    );

export function BrokerView({ id }: { id: number }) {
  const reading = useSource(placement);
  const registered = useSource(brokers);
  const replicas = useMemo(() => replicasOn(id, reading.data), [id, reading.data]);
  const active = reading.data?.brokers.find((each) => each.brokerId === id);
  // Without the permission to describe the cluster, only its replicas show that a broker exists.
  const broker =
    registered.data?.brokers.find((each) => each.brokerId === id) ??
    active ??
    (replicas.length > 0 ? { brokerId: id, endpoint: "", rack: "" } : undefined);
  if (broker && reading.data) return <KnownBroker broker={broker} replicas={replicas} isActive={!!active} />;
  const missing = (
    <Empty icon="search" title="This broker does not exist, or you may not describe it">
      <Link href="/">Show all brokers</Link>
    </Empty>
  );
  return (
    <View title={`Broker ${id}`} parent={PARENT} command={command("broker list")}>
      <Loaded reading={reading}>{() => (registered.data || registered.error ? missing : <Loading />)}</Loaded>
    </View>
  );
}
