import { useMemo } from "react";
import { call } from "../data/api";
import type { Transaction } from "../data/messages";
import { Source, useSource } from "../data/source";
import { Badge, Card, ChangeButton, Empty, Loaded, Notice } from "../parts/basics";
import { Dialog } from "../parts/dialog";
import { Column, numberColumn, Table } from "../parts/table";
import { View } from "../parts/view";
import { visible } from "../text/bytes";
import { command } from "../text/command";
import { duration, sentence } from "../text/format";

const transactions = new Source(
  () => call<{ transactions: Transaction[] }>("ListTransactions", { onlyOpen: true }),
  () => 2000,
);
const isOngoing = (transaction: Transaction) => transaction.state === "TRANSACTION_STATE_ONGOING";

function AbortDialog({ transaction, close }: { transaction: Transaction; close: () => void }) {
  const id = transaction.transactionalId;
  const describe = () => call<Transaction>("DescribeTransaction", { transactionalId: id });
  const details = useSource(useMemo(() => new Source(describe, () => 5000), [id]));
  async function submit() {
    // The cluster aborts whichever transaction is open, and the producer may have begun its next one.
    if ((await describe()).startedUnixMs !== transaction.startedUnixMs)
      return `The transaction of ${id} had already ended.`;
    const { wasOpen } = await call<{ wasOpen: boolean }>("AbortTransaction", { transactionalId: id });
    return wasOpen ? `The transaction of ${id} was aborted.` : `The transaction of ${id} had already ended.`;
  }
  return (
    <Dialog
      title={`Abort the transaction of ${visible(id)}`}
      action="Abort transaction"
      isDangerous
      close={close}
      submit={submit}
      command={command("transaction abort", [id])}
    >
      <Notice tone="warning">
        Consumers of committed records will never get its records, and its producer gets an error.
      </Notice>
      <Loaded reading={details}>
        {({ partitions, groups }) => (
          <p>
            It has written to{" "}
            {partitions.slice(0, 100).map(({ topic, partition }) => (
              <span key={`${topic}/${partition}`} className="chip">
                {topic}-{partition}
              </span>
            ))}
            {groups.map((group) => (
              <span key={group} className="chip">
                group {visible(group)}
              </span>
            ))}
          </p>
        )}
      </Loaded>
    </Dialog>
  );
}

const columns: Column<Transaction>[] = [
  {
    title: "Transactional id",
    order: (row) => row.transactionalId,
    cell: (row) => (
      <>
        <span className="name">{visible(row.transactionalId)}</span>
        {row.markerError && <div className="muted">{sentence(row.markerError)}</div>}
      </>
    ),
  },
  {
    title: "State",
    cell: (row) => (
      <Badge tone={isOngoing(row) ? "accent" : "warning"}>
        {isOngoing(row) ? "Open" : row.state.endsWith("COMMIT") ? "Committing" : "Aborting"}
      </Badge>
    ),
  },
  numberColumn("Age", (row) => row.ageMs, duration),
  numberColumn("Timeout", (row) => row.timeoutMs, duration, true),
  { title: "Coordinator", cell: (row) => `Broker ${row.coordinator}`, isMinor: true },
  {
    title: "",
    isNumber: true,
    cell: (row) =>
      isOngoing(row) && (
        <ChangeButton look="btn-plain btn-sm" dialog={(close) => <AbortDialog transaction={row} close={close} />}>
          Abort
        </ChangeButton>
      ),
  },
];

export function TransactionsView() {
  return (
    <View title="Open transactions" command={command("transaction list")}>
      <Card>
        <Loaded reading={useSource(transactions)}>
          {(data) =>
            data.transactions.length > 0 ? (
              <Table
                isStacked
                rows={data.transactions}
                columns={columns}
                keyOf={(row) => `${row.startedUnixMs} ${row.transactionalId}`}
              />
            ) : (
              <Empty icon="transactions" title="No transaction is open">
                Consumers of committed records wait for open transactions. Look here if they do not advance.
              </Empty>
            )
          }
        </Loaded>
      </Card>
    </View>
  );
}
