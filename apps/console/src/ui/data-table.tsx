import type { ReactNode } from 'react';
import {
  Cell,
  Column as AriaColumn,
  Row,
  Table,
  TableBody,
  TableHeader,
  type SortDescriptor,
} from 'react-aria-components';
import type { Paging } from '../api/use-paged-list';
import { formatCount } from '../format/numbers';
import { Button } from './button';
import { Empty } from './notices';

/** A column of a `DataTable` whose rows are of type `T`. */
export interface Column<T> {
  /** Unique in its table. */
  readonly title: string;
  readonly cell: (row: T) => ReactNode;
  /**
   * `number` is right-aligned. `actions` is right-aligned and hides the title. `text` may wrap anywhere. A `name`, such
   * as `Broker 1`, needs no title on a card.
   */
  readonly kind?: 'number' | 'actions' | 'text' | 'name';
  /** The field of the list's `order_by` that sorts by this column. */
  readonly sortField?: string;
}

export interface DataTableProps<T> {
  /** The accessible name of the table. */
  readonly label: string;
  /** The first column names the row. */
  readonly columns: readonly Column<T>[];
  readonly rows: readonly T[];
  /** Returns a value that is unique among the rows. */
  readonly rowKey: (row: T, index: number) => string | number | undefined;
  /** A sentence that replaces a table without rows. */
  readonly empty: ReactNode;
  readonly paging?: Paging;
  /** The `order_by` of the list (AIP-132), e.g. `size_bytes desc`, and its setter. */
  readonly orderBy?: readonly [string, (orderBy: string) => void];
}

/** A table for at most a few hundred rows. The arrow keys move between its cells. A narrow window shows each row as a card. */
export function DataTable<T>({ label, columns, rows, rowKey, empty, paging, orderBy }: DataTableProps<T>): ReactNode {
  const [sortField, direction] = orderBy?.[0].split(' ') ?? [];
  const sortDescriptor: SortDescriptor = {
    column: columns.find((each) => sortField !== undefined && each.sortField === sortField)?.title ?? '',
    direction: direction === 'desc' ? 'descending' : 'ascending',
  };
  const sort = (next: SortDescriptor): void => {
    const field = columns.find(({ title }) => title === next.column)?.sortField;
    orderBy?.[1](`${field}${next.direction === 'descending' ? ' desc' : ''}`);
  };
  const table = (
    <div className="table">
      <Table
        key={columns.map(({ title }) => title).join()}
        aria-label={label}
        sortDescriptor={sortDescriptor}
        onSortChange={sort}
      >
        <TableHeader>
          {columns.map(({ title, kind = '', sortField: field }, index) => (
            <AriaColumn
              key={title}
              id={title}
              className={kind}
              isRowHeader={index === 0}
              allowsSorting={field !== undefined}
            >
              {kind === 'actions' ? <span className="visually-hidden">{title}</span> : title}
            </AriaColumn>
          ))}
        </TableHeader>
        <TableBody>
          {rows.map((row, index) => {
            // The prefix keeps the key of a row apart from the keys of the columns.
            const key = `row ${rowKey(row, index)}`;
            return (
              <Row key={key} id={key}>
                {columns.map(({ title, kind = '', cell }) => (
                  <Cell key={title} className={kind} data-title={title}>
                    {cell(row)}
                  </Cell>
                ))}
              </Row>
            );
          })}
        </TableBody>
      </Table>
    </div>
  );
  return (
    <>
      {rows.length === 0 ? <Empty>{empty}</Empty> : table}
      {paging && <Pager {...paging} />}
      {paging && !paging.previous && !paging.next && paging.total !== undefined && rows.length > 0 && (
        <p className="row pager muted">{formatCount(rows.length)} in total</p>
      )}
    </>
  );
}

/** The position in a list, and the buttons that turn its pages. A list with one page has neither. */
export function Pager({ skipped, shown, total, previous, next }: Paging): ReactNode {
  if (previous === undefined && next === undefined) return null;
  const range = shown === 0 ? '0' : `${formatCount(skipped + 1)}–${formatCount(skipped + shown)}`;
  return (
    <div className="row pager">
      <span className="muted">{total === undefined ? range : `${range} of ${formatCount(total)}`}</span>
      <Button isDisabled={previous === undefined} onPress={() => previous?.()}>
        Previous
      </Button>
      <Button isDisabled={next === undefined} onPress={() => next?.()}>
        Next
      </Button>
    </div>
  );
}
