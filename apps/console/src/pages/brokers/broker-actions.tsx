import { Broker_Mode as Mode, Broker_State as State, BrokerService, type Broker } from '@milena/proto/admin/broker';
import { useState, type ReactNode } from 'react';
import { useMay } from '../../caller/caller';
import { WhyButton } from '../../cluster/why-button';
import { plural } from '../../format/numbers';
import { ActionButton, ActionForm } from '../../ui/action';
import { DialogButton } from '../../ui/dialog';
import { Checkbox } from '../../ui/fields';
import { useMoveLimits } from './move-limits';
import { RestartCheck } from './restart-check';

const { startBrokerMaintenance, endBrokerMaintenance, decommissionBroker, recommissionBroker } = BrokerService.method;

/** The buttons that suit the mode of a broker. */
export function BrokerActions({ broker }: { readonly broker: Broker }): ReactNode {
  const { name, brokerId, mode, state } = broker;
  const mayAlter = useMay()('ALTER', 'CLUSTER');
  const isLeaving = mode === Mode.DECOMMISSIONING || mode === Mode.DECOMMISSIONED;
  return (
    <>
      <WhyButton resource={name} />
      {state !== State.UNREGISTERED && (
        <DialogButton label="Restart check" title={`May broker ${brokerId} stop now?`}>
          <RestartCheck brokerId={brokerId} />
        </DialogButton>
      )}
      <ActionButton label="Start maintenance" isAllowed={mayAlter && mode === Mode.NORMAL}>
        <ActionForm method={startBrokerMaintenance} request={() => ({ name })} submitLabel="Start maintenance">
          <p>
            Broker {brokerId} leads {plural(broker.leaderCount, 'partition')}. Until you end the maintenance, also
            across restarts, it leads only those that have no other replica in the ISR. The broker’s replicas stay in
            sync.
          </p>
        </ActionForm>
      </ActionButton>
      <ActionButton label="End maintenance" variant="primary" isAllowed={mayAlter && mode === Mode.MAINTENANCE}>
        <ActionForm method={endBrokerMaintenance} request={() => ({ name })} submitLabel="End maintenance">
          <p>Broker {brokerId} may lead partitions again.</p>
        </ActionForm>
      </ActionButton>
      <ActionButton
        label="Decommission"
        title={`Decommission broker ${brokerId}`}
        variant="danger"
        isAllowed={mayAlter && !isLeaving}
      >
        <DecommissionForm broker={broker} />
      </ActionButton>
      <ActionButton label="Recommission" isAllowed={mayAlter && isLeaving}>
        <ActionForm method={recommissionBroker} request={() => ({ name })} submitLabel="Recommission">
          <p>
            Broker {brokerId} may register and get replicas again. Replicas that have already moved away return only
            with a balance.
          </p>
        </ActionForm>
      </ActionButton>
    </>
  );
}

function DecommissionForm({ broker: { name, brokerId, replicaCount, rack } }: { readonly broker: Broker }): ReactNode {
  const { fields, limits } = useMoveLimits();
  const [allowRackLoss, setAllowRackLoss] = useState(false);
  return (
    <ActionForm
      method={decommissionBroker}
      request={() => ({ name, allowRackLoss, ...limits() })}
      submitLabel="Decommission"
      confirmName={`Broker ${brokerId}`}
    >
      <p>
        The controller moves {plural(replicaCount, 'replica')} to the other brokers, and then unregisters this broker. A
        balance in progress is cancelled. Keep the broker running until the end.
      </p>
      {fields}
      {rack !== '' && (
        <Checkbox label="Allow partitions to span fewer racks" value={allowRackLoss} onChange={setAllowRackLoss} />
      )}
    </ActionForm>
  );
}
