// A table that sorts its rows and shows them in pages, so that it stays fast with many thousands.
import { ReactNode, useState } from "react";
import { compareNames, number } from "../text/format";
import { bind, Icon } from "./basics";
import { useParameter } from "./router";

export interface Column<Row> {
  title: string;
  cell: (row: Row) => ReactNode;
  /** The value by which the column sorts. Without it, the column does not sort. */
  order?: (row: Row) => string | number | undefined;
  isNumber?: boolean;
  /** A narrow screen leaves the column out. */
  isMinor?: boolean;
}

/** Returns a column for a number, which may be unknown. */
export function numberColumn<Row>(
  title: string,
  value: (row: Row) => string | number | undefined,
  format = number,
  isMinor = false,
): Column<Row> {
  return {
    title,
    cell: (row) => format(value(row)),
    order: (row) => Number(value(row) ?? -1),
    isNumber: true,
    isMinor,
  };
}

export type Sorting = { title: string; isDescending: boolean };

/** Returns the rows of the present page, and what Table needs to change the page and the order. */
export function usePages<Row>(allRows: Row[], columns: Column<Row>[], pageSize = 50) {
  const [sorting, setSorting] = useState<Sorting>();
  const [wantedPage, setPage] = useState(0);
  const order = columns.find((column) => column.title === sorting?.title)?.order;
  const compare = (a: Row, b: Row) => {
    const [first, second] = (sorting!.isDescending ? [b, a] : [a, b]).map(order!);
    return typeof first === "string" ? compareNames(first, String(second)) : Number(first ?? -1) - Number(second ?? -1);
  };
  const page = Math.max(0, Math.min(wantedPage, Math.ceil(allRows.length / pageSize) - 1));
  const rows = (order ? [...allRows].sort(compare) : allRows).slice(page * pageSize, (page + 1) * pageSize);
  const sortBy = ({ title, isNumber }: Column<Row>) => {
    setSorting({ title, isDescending: sorting?.title === title ? !sorting.isDescending : !!isNumber });
    setPage(0);
  };
  return { rows, columns, total: allRows.length, page, pageSize, setPage, sorting, sortBy };
}

type Pages<Row> = Omit<ReturnType<typeof usePages>, "rows" | "columns" | "sortBy"> & {
  rows: Row[];
  columns: Column<Row>[];
  sortBy: (column: Column<Row>) => void;
};

const classOf = <Row,>(column: Column<Row>) => `${column.isNumber ? "number" : ""} ${column.isMinor ? "minor" : ""}`;

function Pager<Row>({ pages: { page, pageSize, total, setPage } }: { pages: Pages<Row> }) {
  if (total <= pageSize) return null;
  const end = Math.min(total, (page + 1) * pageSize);
  return (
    <nav className="pager" aria-label="Pages">
      <span>{`${number(page * pageSize + 1)}–${number(end)} of ${number(total)}`}</span>
      <button type="button" className="btn btn-plain btn-sm" disabled={page === 0} onClick={() => setPage(page - 1)}>
        Previous
      </button>
      <button type="button" className="btn btn-plain btn-sm" disabled={end === total} onClick={() => setPage(page + 1)}>
        Next
      </button>
    </nav>
  );
}

interface Look<Row> {
  keyOf: (row: Row) => string | number;
  /** A narrow screen gives the first cell of each row its own line. The cells must be clear without their titles. */
  isStacked?: boolean;
}

export function PagedTable<Row>({ pages, keyOf, isStacked }: { pages: Pages<Row> } & Look<Row>) {
  const { columns, sorting } = pages;
  const direction = sorting?.isDescending ? "descending" : "ascending";
  return (
    <>
      <div className="table-responsive">
        <table className={`table ${isStacked ? "stacked" : ""}`}>
          <thead>
            <tr>
              {columns.map((column) => (
                <th
                  key={column.title}
                  scope="col"
                  className={classOf(column)}
                  aria-sort={sorting?.title === column.title ? direction : undefined}
                >
                  {column.order ? (
                    <button type="button" onClick={() => pages.sortBy(column)}>
                      {column.title}
                    </button>
                  ) : (
                    column.title
                  )}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {pages.rows.map((row) => (
              <tr key={keyOf(row)}>
                {columns.map((column) => (
                  <td key={column.title} className={classOf(column)}>
                    {column.cell(row)}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <Pager pages={pages} />
    </>
  );
}

export function Table<Row>({
  rows,
  columns,
  pageSize,
  ...look
}: { rows: Row[]; columns: Column<Row>[]; pageSize?: number } & Look<Row>) {
  return <PagedTable pages={usePages(rows, columns, pageSize)} {...look} />;
}

/** Returns an input that filters a list, and the test for a row's text. The filter is in the URL. */
export function useFilter(label: string): [ReactNode, (text: string) => boolean] {
  const [filter, setFilter] = useParameter("filter");
  const input = (
    <div className="filter">
      <Icon name="search" />
      <input
        type="search"
        className="form-control"
        placeholder={label}
        aria-label={label}
        data-search
        {...bind(filter, setFilter)}
      />
    </div>
  );
  const wanted = filter.trim().toLowerCase();
  return [input, (text) => text.toLowerCase().includes(wanted)];
}
