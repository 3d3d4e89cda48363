// The steps of the Kubernetes case that change `broker.replicas`. They begin and end with three brokers.
import { deepStrictEqual, match, rejects } from 'node:assert/strict';
import type { Broker } from '@milena/proto/admin/broker';
import type { SparseJson } from '../clients/admin-messages.ts';
import { expect, untilSlowly } from '../process.ts';
import type { HelmRelease } from './release.ts';

const replicas = (count: number) => ({ broker: { replicas: count } });

/** The steps by name, for a release at revision 1. `admin.broker(id)` returns the response of GetBroker. */
export function scalingSteps({
  release,
  admin,
}: {
  release: HelmRelease;
  admin: { broker(id: number): Promise<SparseJson<Broker>> };
}) {
  const expectMode = async (id: number, mode: string) => match((await admin.broker(id)).mode!, new RegExp(`_${mode}$`));
  const brokerPods = async () =>
    (await release.pods()).flatMap(({ metadata: { name, uid, deletionTimestamp } }) =>
      name.startsWith('milena-broker-') && deletionTimestamp === undefined ? [uid] : [],
    );
  async function scaleUp() {
    await release.apply(replicas(4));
    await release.cli('cluster', 'balance', '--execute');
    expect((await admin.broker(4)).replicaCount! > 0, 'the balance gave broker 4 no replica');
  }
  async function scaleDown(change: () => Promise<void>) {
    await change();
    await expectMode(4, 'DECOMMISSIONED');
    deepStrictEqual([(await admin.broker(4)).replicaCount ?? 0, (await brokerPods()).length], [0, 3]);
  }
  async function expectFailure(upgrade: () => Promise<void>, message: RegExp) {
    const before = await brokerPods();
    await rejects(upgrade(), message);
    deepStrictEqual(await brokerPods(), before, 'the failed upgrade removed a pod');
  }
  async function maintenance(...options: string[]) {
    for (const id of ['1', '2', '3']) await release.cli('broker', 'maintenance', id, ...options);
  }
  return {
    'scale up to 4 brokers': scaleUp,
    'fail to scale down below the replication factor': async () => {
      await expectFailure(() => release.apply(replicas(2)), /Cannot decommission broker 4.*No pod was removed/s);
      for (const id of [3, 4]) await expectMode(id, 'NORMAL');
    },
    'undo a scale-down that timed out': async () => {
      // Brokers in maintenance mode get no replica, so the decommission stalls.
      await maintenance();
      await expectFailure(() => release.apply(replicas(3), ['--timeout', '10s']), /pre-upgrade hooks failed/);
      await untilSlowly('the decommission to begin', 60_000, async () => (await admin.broker(4)).decommission);
      await release.rollBack(2);
      await expectMode(4, 'NORMAL');
      await maintenance('--off');
    },
    'scale down by an upgrade': () => scaleDown(() => release.apply(replicas(3))),
    'scale up with the old volume': scaleUp,
    'scale down by a rollback': () => scaleDown(() => release.rollBack(1)),
    'scale up with a new volume': async () => {
      await release.kubectl(['delete', 'persistentvolumeclaim', 'data-milena-broker-4']);
      await scaleUp();
    },
    'scale down again': () => scaleDown(() => release.apply(replicas(3))),
  };
}
