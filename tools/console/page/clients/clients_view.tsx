import { call } from "../data/api";
import type { Client, Clients } from "../data/messages";
import { Source, useSource } from "../data/source";
import { Badge, Card, CommandLine, Empty, Loaded, Notice } from "../parts/basics";
import { Link } from "../parts/router";
import { Column, numberColumn, Table, useFilter } from "../parts/table";
import { View } from "../parts/view";
import { visible } from "../text/bytes";
import { command } from "../text/command";
import { byteRate, capitalized, counted, perSecond, sentence, UNKNOWN } from "../text/format";

const SHOWN_TOPICS = 3;

const clients = new Source(
  () => call<Clients>("ListClients", {}),
  () => 2000,
);

const nameOf = (client: Client) => (client.isRemainder ? "Other clients" : visible(client.clientId) || "No client id");
const detailsOf = (client: Client) => [client.user, client.address, client.library].filter((text) => text);
const searchTextOf = (client: Client) =>
  [client.clientId, ...detailsOf(client), ...client.topics.map((topic) => topic.name)].join("\n");
// Most rates of most clients are 0. A dash lets the others stand out.
const unlessZero = (format: typeof perSecond): typeof perSecond => (rate) => (rate ? format(rate) : UNKNOWN);

function ClientCell({ client }: { client: Client }) {
  return (
    <>
      <span className="name">{nameOf(client)}</span>
      <div className="muted">{detailsOf(client).map(visible).join(" · ")}</div>
      {client.waste.map(({ kind, advice }) => (
        <div key={kind} className="client-waste">
          <Badge tone="warning">{capitalized(kind.replace(/-(?=[a-z]+$)/, " "))}</Badge> {advice}
        </div>
      ))}
    </>
  );
}

function TopicsCell({ client: { topics } }: { client: Client }) {
  return (
    <>
      {topics.slice(0, SHOWN_TOPICS).map(({ name }) => (
        <Link key={name} href={`/topics/${encodeURIComponent(name)}`} className="chip">
          {name}
        </Link>
      ))}
      {topics.length > SHOWN_TOPICS && <span className="muted">+{topics.length - SHOWN_TOPICS}</span>}
    </>
  );
}

function columnsFor(all: Client[]): Column<Client>[] {
  const allLoad = all.reduce((sum, client) => sum + client.perSecond.load, 0) || 1;
  return [
    { title: "Client", order: nameOf, cell: (row) => <ClientCell client={row} /> },
    numberColumn(
      "Load",
      (row) => row.perSecond.load,
      (load) => `${Math.round((100 * Number(load)) / allLoad)}%`,
    ),
    numberColumn("Produced", (row) => row.perSecond.producedBytes, unlessZero(byteRate)),
    numberColumn("Consumed", (row) => row.perSecond.fetchedBytes, unlessZero(byteRate)),
    numberColumn("Requests", (row) => row.perSecond.requests, unlessZero(perSecond), true),
    numberColumn("Errors", (row) => row.perSecond.errors, unlessZero(perSecond), true),
    numberColumn("Throttled", (row) => row.perSecond.throttled, unlessZero(perSecond), true),
    { title: "Topics", cell: (row) => <TopicsCell client={row} />, isMinor: true },
  ];
}

function ClientTable({ data, matches }: { data: Clients; matches: (text: string) => boolean }) {
  const rows = data.clients.filter((client) => matches(searchTextOf(client)));
  return (
    <>
      {data.failedBrokers.map(({ brokerId, error }) => (
        <Notice key={brokerId} tone="warning" title={`The clients of broker ${brokerId} are missing.`}>
          {sentence(error.message)}
        </Notice>
      ))}
      {data.omittedClients > 0 && (
        <Notice tone="neutral">The list leaves out {counted(data.omittedClients, "client")} with a lower load.</Notice>
      )}
      {rows.length > 0 ? (
        <Table
          rows={rows}
          columns={columnsFor(data.clients)}
          keyOf={(row) => JSON.stringify([row.user, row.clientId, row.address, row.library, row.protocol])}
        />
      ) : (
        <Empty icon="clients" title="No client was found">
          The list has the clients of the last 10 minutes.
        </Empty>
      )}
    </>
  );
}

/** Shows the command for a quota. It names the client if the filter leaves only one client id. */
function QuotaCard({ shown }: { shown: Client[] }) {
  const ids = new Set(shown.map((client) => client.clientId));
  const id = (ids.size === 1 && shown[0].clientId) || "CLIENT_ID";
  return (
    <Card title="Limit a client">
      <div className="px-3 pb-3">
        <p className="muted mb-2">
          A quota slows down a client that exceeds it. The limits are per second, and apply to each broker separately.
          Filter the list down to one client to get the command for it.
        </p>
        <CommandLine
          title="The command that limits a client"
          text={command("quota set", [], { "client-id": id, produce: "10MiB", fetch: "10MiB" })}
        />
      </div>
    </Card>
  );
}

export function ClientsView() {
  const [filter, matches] = useFilter("Filter clients");
  const reading = useSource(clients);
  return (
    <View title="Clients" command={command("client list")}>
      <Card title="Load in the last 5 to 10 seconds" actions={filter}>
        <Loaded reading={reading}>{(data) => <ClientTable data={data} matches={matches} />}</Loaded>
      </Card>
      {reading.data && <QuotaCard shown={reading.data.clients.filter((client) => matches(searchTextOf(client)))} />}
    </View>
  );
}
