import type { GroupDetails } from "../data/messages";
import { sum } from "../data/series";
import { Notice } from "../parts/basics";
import { Column, Table } from "../parts/table";
import { counted, number } from "../text/format";
import type { NewOffset } from "./reset_plan";

/** Shows the new offset of each partition, and how many records the group will read again or skip. */
export function ResetPreview({ plan, group }: { plan: NewOffset[]; group: GroupDetails }) {
  const committed = new Map(group.partitions.map((row) => [`${row.topic}/${row.partition}`, row.committed]));
  const rows = plan.map((row) => {
    const before = committed.get(`${row.topic}/${row.partition}`);
    return { ...row, before, change: Math.max(row.offset, row.logStart) - Math.max(Number(before ?? 0), row.logStart) };
  });
  const again = sum(rows.map((row) => Math.max(0, -row.change)));
  const skipped = sum(rows.map((row) => Math.max(0, row.change)));
  const effect = ({ before, change }: (typeof rows)[0]) =>
    before === undefined && change === 0 ? (
      "Starts at the beginning"
    ) : change < 0 ? (
      `Reads ${number(-change)} again`
    ) : change > 0 ? (
      <span className="trend tone-warning">Skips {number(change)}</span>
    ) : (
      <span className="muted">No change</span>
    );
  const columns: Column<(typeof rows)[0]>[] = [
    {
      title: "Partition",
      cell: (row) => (
        <span className="wraps">
          {row.topic} / {row.partition}
        </span>
      ),
    },
    { title: "Offset now", cell: (row) => number(row.before), isNumber: true, isMinor: true },
    { title: "New offset", cell: (row) => number(row.offset), isNumber: true },
    { title: "Effect", cell: effect },
  ];
  return (
    <>
      <div className="panel preview">
        <Table rows={rows} columns={columns} keyOf={(row) => `${row.topic}/${row.partition}`} pageSize={6} />
      </div>
      {again > 0 && <Notice tone="accent" title={`The group will read ${counted(again, "record")} again.`} />}
      {skipped > 0 && (
        <Notice tone="warning" title={`The group will skip ${counted(skipped, "record")} that it has not read.`} />
      )}
    </>
  );
}
