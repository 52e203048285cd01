import { ReactNode, useMemo, useState } from "react";
import { brokers, PlacementHistory, traffic } from "../data/cluster";
import type { Broker, BrokerState, Directory } from "../data/messages";
import { useSource } from "../data/source";
import { Badge, bind, Card, Icon, Meter } from "../parts/basics";
import { Link, useParameter } from "../parts/router";
import { capitalized, clock, counted, enumWords, number, size } from "../text/format";
import { Cell, CELL_KINDS, cellsByBroker } from "./replica_cells";
import { ReplicaMap } from "./replica_map";

function Disk({ directory }: { directory: Directory }) {
  const state = enumWords(directory.state, "DIRECTORY_STATE_");
  const used = 1 - Number(directory.freeBytes) / Number(directory.totalBytes);
  return (
    <div className="disk" title={directory.problem || directory.path}>
      <div>
        <Icon name="disk" />
        <span className="path">{directory.path.split("/").slice(-2).join("/")}</span>
        {state === "online" ? (
          <span>{size(directory.freeBytes)} free</span>
        ) : (
          <Badge tone="bad">{capitalized(state)}</Badge>
        )}
      </div>
      <Meter
        share={used}
        label={`Used space of ${directory.path}`}
        tone={state !== "online" ? "bad" : used > 0.85 ? "warning" : "neutral"}
      />
    </div>
  );
}

export function BrokerBadge({ broker, isActive, state }: { broker: Broker; isActive: boolean; state?: BrokerState }) {
  if (broker.state === "BROKER_LIFECYCLE_STOPPING") return <Badge tone="warning">Stopping</Badge>;
  if (!isActive) return <Badge tone="bad">Down</Badge>;
  if (state?.error) return <Badge tone="bad">No answer</Badge>;
  return broker.isDecommissioned ? <Badge tone="warning">Being emptied</Badge> : <Badge tone="good">Active</Badge>;
}

function BrokerCard(props: {
  broker: Broker;
  isActive: boolean;
  state?: BrokerState;
  cells: Cell[];
  children: ReactNode;
}) {
  const { broker, cells, isActive } = props;
  const leaders = cells.filter((cell) => cell.kind === "leader").length;
  const behind = cells.filter((cell) => cell.kind === "behind").length;
  return (
    <div className={`node ${isActive ? "" : "down"}`} data-broker={broker.brokerId}>
      <header>
        <Icon name="broker" />
        <h3>
          <Link href={`/brokers/${broker.brokerId}`}>Broker {broker.brokerId}</Link>
        </h3>
        <BrokerBadge {...props} />
      </header>
      <div className="muted">
        {[broker.endpoint, broker.rack && `Rack: ${broker.rack}`].filter(Boolean).join(" · ")}
      </div>
      {props.children}
      <div className="replica-counts">
        {counted(cells.length, "replica")}, leads {number(leaders)}
        {behind > 0 && `, ${number(behind)} not in sync`}
      </div>
      {isActive &&
        props.state?.description?.directories.map((directory) => <Disk key={directory.path} directory={directory} />)}
    </div>
  );
}

function Legend({ selected }: { selected?: Cell }) {
  const partition = selected?.partition;
  return (
    <div className="legend">
      {Object.entries(CELL_KINDS).map(([kind, label]) => (
        <span key={kind}>
          <span className={`swatch ${kind}`} />
          {label}
        </span>
      ))}
      <span>
        <span className="swatch changed" />
        Just changed
      </span>
      <span className="selection" aria-live="polite">
        {partition ? (
          <>
            <strong>
              {selected.topic}-{partition.partition}
            </strong>
            : {partition.leader < 0 ? "no leader" : `leader ${partition.leader}`}, in sync{" "}
            {partition.isr.join(", ") || "none"}
          </>
        ) : (
          "Each square is a replica."
        )}
      </span>
    </div>
  );
}

/** The brokers with their disks, and the map of all replicas. */
export function Brokers({ placement, isOld }: { placement: PlacementHistory; isOld: boolean }) {
  const registered = useSource(brokers).data?.brokers ?? [];
  const states = useSource(traffic).data?.brokers ?? [];
  const [topic, setTopic] = useParameter("topic");
  const [selectedKey, selectKey] = useState<string>();
  const cells = useMemo(() => cellsByBroker(placement, topic), [placement, topic]);
  const options = useMemo(() => placement.topics.map(({ name }) => <option key={name}>{name}</option>), [placement]);

  // Without the permission to describe the cluster, only its replicas show that a broker exists.
  const unknown = [...cells.keys()].map((brokerId): Broker => ({ brokerId, endpoint: "", rack: "" }));
  const all = new Map(
    [...unknown, ...placement.brokers, ...registered].map((broker): [number, Broker] => [broker.brokerId, broker]),
  );
  const mostCells = Math.max(0, ...[...cells.values()].map((list) => list.length));
  const columns = Math.max(20, Math.ceil(Math.sqrt(mostCells * 2.5)));
  const selected = selectedKey ? [...cells.values()].flat().find((cell) => cell.key === selectedKey) : undefined;

  const topicChoice = (
    <select className="form-select form-select-sm" aria-label="Topic in the map" {...bind(topic, setTopic)}>
      <option value="">All topics</option>
      {options}
    </select>
  );
  return (
    <Card title="Brokers and partitions" actions={placement.topics.length > 0 && topicChoice}>
      <div className={`nodes ${isOld ? "old" : ""}`}>
        {[...all.values()]
          .sort((a, b) => a.brokerId - b.brokerId)
          .map((broker) => {
            const id = broker.brokerId;
            return (
              <BrokerCard
                key={id}
                broker={broker}
                cells={cells.get(id) ?? []}
                isActive={placement.brokers.some((active) => active.brokerId === id)}
                state={states.find((state) => state.brokerId === id)}
              >
                {cells.has(id) && (
                  <ReplicaMap
                    broker={id}
                    cells={cells.get(id)!}
                    columns={columns}
                    changed={placement.changed}
                    selected={selectedKey}
                    select={(cell) => selectKey(cell?.key)}
                  />
                )}
              </BrokerCard>
            );
          })}
      </div>
      {placement.topics.length > 0 ? (
        <Legend selected={selected} />
      ) : (
        <div className="legend">
          <span>
            There are no partitions yet. <Link href="/topics">Create a topic</Link> to see its replicas here.
          </span>
        </div>
      )}
      {placement.events.length > 0 && (
        <ol className="events" aria-label="Recent changes">
          {placement.events.map(({ at, text }) => (
            <li key={at + text}>
              <time>{clock(at)}</time>
              {text}
            </li>
          ))}
        </ol>
      )}
    </Card>
  );
}
