import { memo, useEffect, useState } from "react";
import { Icon } from "../parts/basics";
import { dateTime } from "../text/format";
import { KeyText, RecordDetails, ValueText } from "./record_details";
import type { Row } from "./record_search";

/** `sought` is the text of the search. */
type CommonProps = { topic: string; sought: string; onOpen?: () => void };

const RecordRow = memo(function RecordRow({
  topic,
  sought,
  row,
  hasKeys,
  onOpen,
}: CommonProps & { row: Row; hasKeys: boolean }) {
  const [isOpen, setOpen] = useState(false);
  const { offset, timestampMs } = row.record;
  function toggle() {
    if (!isOpen) onOpen?.();
    setOpen(!isOpen);
  }
  return (
    <>
      <tr className={`record ${isOpen ? "open" : ""}`} onClick={toggle}>
        <td className="time">
          <button
            type="button"
            aria-expanded={isOpen}
            aria-label={`Details of offset ${offset} in partition ${row.partition}`}
          >
            <Icon name="expand" />
          </button>
          {dateTime(timestampMs)}
        </td>
        <td className="number minor">{row.partition}</td>
        <td className="number minor">{offset}</td>
        {hasKeys && (
          <td className="key mono">
            <KeyText row={row} sought={sought} />
          </td>
        )}
        <td className="preview mono">
          <ValueText row={row} sought={sought} />
        </td>
      </tr>
      {isOpen && (
        <tr className="details">
          <td colSpan={hasKeys ? 5 : 4}>
            <RecordDetails topic={topic} preview={row} />
          </td>
        </tr>
      )}
    </>
  );
});

export function RecordTable({
  rows,
  onKeys,
  ...common
}: CommonProps & { rows: Row[]; onKeys: (hasKeys: boolean) => void }) {
  // Log lines usually have no keys, and need the room.
  const hasKeys = rows.some((row) => row.record.key !== undefined);
  useEffect(() => onKeys(hasKeys), [hasKeys]);
  return (
    <table className="table records">
      <thead>
        <tr>
          <th scope="col" className="time">
            Local time
          </th>
          <th scope="col" className="number minor partition">
            Partition
          </th>
          <th scope="col" className="number minor offset">
            Offset
          </th>
          {hasKeys && (
            <th scope="col" className="key">
              Key
            </th>
          )}
          <th scope="col">Value</th>
        </tr>
      </thead>
      <tbody>
        {rows.map((row) => (
          <RecordRow key={`${row.partition}/${row.record.offset}`} row={row} hasKeys={hasKeys} {...common} />
        ))}
      </tbody>
    </table>
  );
}
