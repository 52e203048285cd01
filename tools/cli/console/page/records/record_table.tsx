import { memo, useState } from "react";
import { Icon } from "../parts/basics";
import { dateTime } from "../text/format";
import { BytesText, RecordDetails } from "./record_details";
import type { Row } from "./record_search";

type RowProps = { topic: string; row: Row; onOpen?: () => void };

const RecordRow = memo(function RecordRow({ topic, row, onOpen }: RowProps) {
  const [isOpen, setOpen] = useState(false);
  const { key, value, offset, timestampMs } = row.record;
  function toggle() {
    if (!isOpen) onOpen?.();
    setOpen(!isOpen);
  }
  return (
    <>
      <tr className={`record ${isOpen ? "open" : ""}`} onClick={toggle}>
        <td className="time">
          <button type="button" aria-expanded={isOpen} aria-label={`Details of offset ${offset} in partition ${row.partition}`}><Icon name="expand" /></button>
          {dateTime(timestampMs)}
        </td>
        <td className="number minor">{row.partition}</td>
        <td className="number minor">{offset}</td>
        <td className="key mono"><BytesText base64={key} isShortened={row.isShortened} /></td>
        <td className="preview mono"><BytesText base64={value} isShortened={row.isShortened} /></td>
      </tr>
      {isOpen && <tr className="details"><td colSpan={5}><RecordDetails topic={topic} preview={row} /></td></tr>}
    </>
  );
});

export function RecordTable({ topic, rows, onOpen }: { topic: string; rows: Row[]; onOpen?: () => void }) {
  return (
    <table className="table records">
      <thead>
        <tr>
          <th scope="col" className="time">Local time</th>
          <th scope="col" className="number minor partition">Partition</th>
          <th scope="col" className="number minor offset">Offset</th>
          <th scope="col" className="key">Key</th>
          <th scope="col">Value</th>
        </tr>
      </thead>
      <tbody>{rows.map((row) => <RecordRow key={`${row.partition}/${row.record.offset}`} topic={topic} row={row} onOpen={onOpen} />)}</tbody>
    </table>
  );
}
