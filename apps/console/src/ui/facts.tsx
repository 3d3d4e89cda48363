import type { ReactNode } from 'react';

interface FactsProps {
  /** Values by label. An undefined value is omitted. */
  readonly items: Readonly<Record<string, ReactNode>>;
}

const entries = ({ items }: FactsProps): ReactNode =>
  Object.entries(items)
    .filter(([, value]) => value !== undefined)
    .map(([label, value]) => (
      <div key={label}>
        <dt>{label}</dt>
        <dd>{value}</dd>
      </div>
    ));

/** A row of tiles with the key figures of a page. */
export function Stats(props: FactsProps): ReactNode {
  return <dl className="stats">{entries(props)}</dl>;
}

/** A list of labels with their values. */
export function Facts(props: FactsProps): ReactNode {
  return <dl className="facts">{entries(props)}</dl>;
}
