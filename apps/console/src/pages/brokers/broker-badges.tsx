import { Broker_Mode as Mode, Broker_State as State, type Broker } from '@milena/proto/admin/broker';
import type { ReactNode } from 'react';
import { Badge } from '../../ui/notices';

const STATES: Partial<Record<State, ReactNode>> = {
  [State.ACTIVE]: <Badge tone="success">Active</Badge>,
  [State.FENCED]: <Badge tone="danger">Fenced</Badge>,
  [State.CONTROLLED_SHUTDOWN]: <Badge tone="warning">Shutting down</Badge>,
  [State.UNREGISTERED]: <Badge>Unregistered</Badge>,
};
const MODES: Partial<Record<Mode, ReactNode>> = {
  [Mode.MAINTENANCE]: <Badge tone="warning">Maintenance</Badge>,
  [Mode.DECOMMISSIONING]: <Badge tone="warning">Decommissioning</Badge>,
  [Mode.DECOMMISSIONED]: <Badge>Decommissioned</Badge>,
};

/** The state of a broker, and its mode unless that is normal. */
export function BrokerBadges({ broker: { state, mode, cordoned } }: { readonly broker: Broker }): ReactNode {
  return (
    <span className="row brokers-badges">
      {STATES[state]}
      {MODES[mode]}
      {cordoned && mode < Mode.DECOMMISSIONING && <Badge tone="warning">Cordoned</Badge>}
    </span>
  );
}
