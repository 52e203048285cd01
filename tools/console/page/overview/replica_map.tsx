import { KeyboardEvent, MouseEvent, useMemo } from "react";
import { navigate, topicUrl } from "../parts/router";
import { Cell, CELL_KINDS } from "./replica_cells";

interface MapProps {
  broker: number;
  cells: Cell[];
  columns: number;
  /** The keys of the partitions that have changed last. */
  changed: Set<string>;
  /** The key of the partition to which the user points, on any broker. */
  selected?: string;
  select: (cell?: Cell) => void;
}

/** One square for each replica of a broker. All squares of a kind are one path, so that thousands stay fast. */
export function ReplicaMap({ broker, cells, columns, changed, selected, select }: MapProps) {
  const pathOf = (test: (cell: Cell) => boolean) =>
    cells
      .map((cell, index) =>
        test(cell) ? `M${(index % columns) * 10 + 2} ${Math.floor(index / columns) * 10 + 2}h6v6h-6z` : "",
      )
      .join("");
  const paths = useMemo(
    () =>
      Object.keys(CELL_KINDS).map((kind) => (
        <path key={kind} className={kind} d={pathOf((cell) => cell.kind === kind)} />
      )),
    [cells, columns],
  );
  const flash = useMemo(() => pathOf((cell) => changed.has(cell.key)), [cells, columns, changed]);
  const position = cells.findIndex((cell) => cell.key === selected);
  const open = () => position >= 0 && navigate(topicUrl(cells[position].topic, "partitions"));

  function point(event: MouseEvent<SVGElement>) {
    const box = event.currentTarget.getBoundingClientRect();
    const side = box.width / columns;
    select(
      cells[Math.floor((event.clientY - box.top) / side) * columns + Math.floor((event.clientX - box.left) / side)],
    );
  }

  function press(event: KeyboardEvent) {
    if (event.key === "Enter") open();
    const step = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -columns, ArrowDown: columns }[event.key];
    if (step === undefined) return;
    event.preventDefault();
    select(cells[position < 0 ? 0 : position + step] ?? cells[position]);
  }

  return (
    <svg
      className="replica-map"
      viewBox={`0 0 ${columns * 10} ${Math.ceil(cells.length / columns) * 10}`}
      role="application"
      aria-label={`Replicas of broker ${broker}. The arrow keys select one, and Enter opens its topic.`}
      tabIndex={0}
      onMouseMove={point}
      onMouseLeave={() => select()}
      onBlur={() => select()}
      onClick={open}
      onKeyDown={press}
    >
      {paths}
      <path key={flash} className="changed" d={flash} />
      {position >= 0 && (
        <rect
          className="selected"
          x={(position % columns) * 10 + 0.5}
          y={Math.floor(position / columns) * 10 + 0.5}
          width={9}
          height={9}
          rx={2}
        />
      )}
    </svg>
  );
}
