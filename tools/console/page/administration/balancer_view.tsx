import { call } from "../data/api";
import { intervalForSize } from "../data/cluster";
import type { Balance, BrokerLoad, MoveProgress } from "../data/messages";
import { Source, useSource } from "../data/source";
import { Badge, Card, ChangeButton, Empty, Figures, Loaded, Meter, Notice } from "../parts/basics";
import { Dialog } from "../parts/dialog";
import { Link, topicUrl } from "../parts/router";
import { Column, numberColumn, Table } from "../parts/table";
import { View } from "../parts/view";
import { command } from "../text/command";
import { byteRate, capitalized, counted, duration, enumWords, number, sentence, size, UNKNOWN } from "../text/format";

const balance = new Source(() => call<Balance>("GetBalance"), intervalForSize);

const GOALS: Record<string, string> = {
  repair: "Replace the replicas of lost brokers and disks",
  decommission: "Empty decommissioned brokers and disks",
  racks: "Keep the replicas of a partition in different racks",
  "full disk": "Relieve disks that are almost full",
  leaders: "Spread the preferred leaders evenly",
  load: "Spread bytes and traffic evenly",
};
const reasonOf = (row: { reason: string }) => enumWords(row.reason, "MOVE_REASON_");

type Goal = Balance["goals"][0];
const goalColumns: Column<Goal>[] = [
  { title: "Goal, the most important one first", cell: (goal) => GOALS[reasonOf(goal)] ?? capitalized(reasonOf(goal)) },
  {
    title: "State",
    cell: (goal) =>
      goal.isMet ? (
        <Badge tone="good">Met</Badge>
      ) : goal.blocked > 0 ? (
        <Badge tone="warning">Blocked</Badge>
      ) : (
        <Badge tone="accent">{goal.running > 0 ? "Moving" : goal.planned > 0 ? "Planned" : "Not met"}</Badge>
      ),
  },
  ...(["running", "planned", "blocked"] as const).map((count): Column<Goal> => ({
    title: capitalized(count),
    cell: (goal) => number(goal[count]),
    isNumber: true,
    isMinor: true,
  })),
];

type MoveRow = MoveProgress & { isRunning: boolean };
const moveColumns: Column<MoveRow>[] = [
  {
    title: "Partition",
    cell: (move) => (
      <Link className="name" href={topicUrl(move.topic, "partitions")}>
        {move.topic}-{move.partition}
      </Link>
    ),
  },
  { title: "Reason", cell: (move) => capitalized(reasonOf(move)), isMinor: true },
  {
    title: "Brokers",
    cell: (move) =>
      move.directory ? `To the directory ${move.directory}` : `${move.from.join(", ")} → ${move.to.join(", ")}`,
  },
  numberColumn("Size", (move) => move.totalBytes, size, true),
  {
    title: "Progress",
    cell: (move) =>
      !move.isRunning ? (
        <span className="muted">Planned</span>
      ) : move.waitingFor ? (
        `Waits for ${move.waitingFor}`
      ) : (
        <Meter share={Number(move.copiedBytes) / Number(move.totalBytes)} label="Copied" />
      ),
  },
];

const brokerColumns: Column<BrokerLoad>[] = [
  {
    title: "Broker",
    order: (broker) => broker.brokerId,
    cell: (broker) => <span className="name">{broker.brokerId}</span>,
  },
  {
    title: "State",
    cell: ({ state }) => (
      <Badge tone={state === "active" ? "good" : state === "decommissioned" ? "warning" : "bad"}>
        {capitalized(state)}
      </Badge>
    ),
  },
  { title: "Rack", order: (broker) => broker.rack, cell: (broker) => broker.rack || UNKNOWN, isMinor: true },
  numberColumn("Replicas", (broker) => broker.replicas),
  numberColumn("Leaders", (broker) => broker.leaders, number, true),
  numberColumn("Size", (broker) => broker.bytes, size),
  numberColumn("Traffic", (broker) => broker.bytesPerSecond, byteRate, true),
  numberColumn(
    "Fullest disk",
    (broker) => broker.diskPercent,
    (percent) => (percent === undefined ? UNKNOWN : `${percent} %`),
    true,
  ),
];

function BalanceContents({ data }: { data: Balance }) {
  const moves = [
    ...data.running.map((move) => ({ ...move, isRunning: true })),
    ...data.planned.map((move) => ({ ...move, isRunning: false })),
  ];
  return (
    <>
      {data.pause && (
        <Notice tone={data.isPausedByOperator ? "warning" : "accent"} title="The balancer starts no moves now.">
          {sentence(data.pause)}
        </Notice>
      )}
      {data.blocked.map((blocked, index) => (
        <Notice
          key={index}
          tone="warning"
          title={`${blocked.partitions > 0 ? counted(blocked.partitions, "partition") : "Replicas"} cannot move.`}
        >
          {sentence(blocked.cause)} {sentence(blocked.nextStep)}
        </Notice>
      ))}
      {data.decommissions.map(({ brokerId, directory, replicas, remainingReplicas }) => (
        <Notice
          key={brokerId + directory}
          tone="accent"
          title={`${directory ? `The directory ${directory} of broker` : "Broker"} ${brokerId} is being emptied.`}
        >
          Replicas left: {number(remainingReplicas)} of {number(replicas)}.
        </Notice>
      ))}
      <Figures
        figures={[
          ["Running moves", number(data.running.length)],
          ["Left to copy", size(data.remainingBytes)],
          [
            "Time left",
            moves.length > 0 && data.remainingSeconds ? duration(Number(data.remainingSeconds) * 1000) : UNKNOWN,
          ],
          ["Rate limit", Number(data.bytesPerSecond) > 0 ? byteRate(data.bytesPerSecond) : "None"],
        ]}
      />
      <Card title="Moves">
        {moves.length > 0 ? (
          <Table
            rows={moves}
            columns={moveColumns}
            keyOf={(move) => `${move.topic}/${move.partition}/${move.isRunning}`}
            pageSize={10}
          />
        ) : (
          <Empty icon="balancer" title="No replica is moving" />
        )}
      </Card>
      <Card title="Goals">
        <Table rows={data.goals} columns={goalColumns} keyOf={(goal) => goal.reason} />
      </Card>
      <Card title="Load of the brokers">
        <Table rows={data.brokers} columns={brokerColumns} keyOf={(broker) => broker.brokerId} />
      </Card>
    </>
  );
}

function PauseDialog({ pauses, close }: { pauses: boolean; close: () => void }) {
  const verb = pauses ? "Pause" : "Resume";
  async function submit() {
    await call("AlterBalance", { isPaused: pauses });
    return `The balancer was ${verb.toLowerCase()}d.`;
  }
  return (
    <Dialog
      title={`${verb} the balancer`}
      action={verb}
      close={close}
      submit={submit}
      command={command(`balance ${verb.toLowerCase()}`)}
    >
      <p>
        {pauses
          ? "The balancer starts no new moves, and does not replace lost replicas. Running moves and decommissions continue."
          : "The balancer moves replicas again until its goals are met."}
      </p>
    </Dialog>
  );
}

export function BalancerView() {
  const reading = useSource(balance);
  const isPaused = reading.data?.isPausedByOperator;
  const pause = reading.data && (
    <ChangeButton key={String(isPaused)} dialog={(close) => <PauseDialog pauses={!isPaused} close={close} />}>
      {isPaused ? "Resume balancer" : "Pause balancer"}
    </ChangeButton>
  );
  return (
    <View title="Balancer" actions={pause} command={command("balance status")}>
      <Loaded reading={reading}>{(data) => <BalanceContents data={data} />}</Loaded>
    </View>
  );
}
