import type { ReactNode } from 'react';
import { NodeNames } from '../cluster/node-names';
import { describeError, isGatewayUnreachable } from '../api/describe-error';

/** The meaning of a colour. Text always carries the same meaning. */
export type Tone = 'neutral' | 'info' | 'success' | 'warning' | 'danger';

interface TonedProps {
  readonly tone?: Tone;
  readonly children: ReactNode;
}

/** A short status label. */
export function Badge({ tone = 'neutral', children }: TonedProps): ReactNode {
  return <span className={`badge tone-${tone}`}>{children}</span>;
}

/** A message in a coloured box. */
export function Notice({ tone = 'info', title, children }: TonedProps & { readonly title?: string }): ReactNode {
  return (
    <div className={`notice tone-${tone}`} role={tone === 'danger' ? 'alert' : 'status'}>
      {title !== undefined && <strong>{title}</strong>}
      <div>{children}</div>
    </div>
  );
}

/** Shows the error of a call, and nothing if there is none. */
export function ErrorNotice({ error }: { readonly error: unknown }): ReactNode {
  if (error === null || error === undefined) return null;
  const { title, message } = describeError(error);
  return (
    <Notice tone={isGatewayUnreachable(error) ? 'warning' : 'danger'} title={title}>
      {message}
    </Notice>
  );
}

/** Warns that a list is incomplete, given the `unreachable` field of its response (AIP-217). */
export function UnreachableNotice({ names }: { readonly names: readonly string[] }): ReactNode {
  return (
    names.length > 0 && (
      <Notice tone="warning">
        These nodes did not respond, so their data is missing: <NodeNames names={names} />.
      </Notice>
    )
  );
}

/** The placeholder for content that is loading. */
export function Loading(): ReactNode {
  return (
    <p className="empty loading" role="status">
      Loading…
    </p>
  );
}

/** Explains why there is nothing to show. */
export function Empty({ children }: { readonly children: ReactNode }): ReactNode {
  return <p className="empty">{children}</p>;
}
