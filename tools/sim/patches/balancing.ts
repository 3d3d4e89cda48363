// Planted bugs in the controller's balances, maintenance and decommissions. README.md describes the format.
import type { PatchedBug } from '../apply-patches.ts';

export const BALANCING_BUGS: PatchedBug[] = [
  {
    bug: 'balancing: moves in flight are not counted',
    profile: 'balancing',
    patches: [
      { file: 'balance-run.ts', find: 'unfinished.length + batch.startedCount', replace: 'batch.startedCount' },
    ],
  },
  {
    bug: 'balancing: a broker is unregistered when it leads nothing',
    profile: 'balancing',
    patches: [
      {
        file: 'balance-executor.ts',
        find: 'image.hostedPartitionCount(brokerId)',
        replace: "image.hostedPartitionCount(brokerId, 'leader')",
      },
    ],
  },
  {
    bug: 'balancing: new topics are placed on a cordoned broker',
    profile: 'balancing',
    patches: [{ file: 'placement-brokers.ts', find: 'isCordoned(image, id)', replace: 'id < 0' }],
  },
  {
    bug: 'balancing: a decommissioned broker registers again',
    profile: 'balancing',
    patches: [{ file: 'register-broker.ts', find: 'state.directoryIds.includes(id)', replace: 'id.length === 0' }],
  },
  {
    bug: 'balancing: a broker in maintenance is elected',
    profile: 'balancing',
    patches: [
      {
        file: 'elect-leader.ts',
        find: 'const isLeaving',
        insert: 'const first = replicas.find(isEligible); if (first !== undefined) return clean(first);',
      },
    ],
  },
  {
    bug: 'balancing: a decommission is paused by its own dead broker',
    profile: 'balancing',
    patches: [
      {
        file: 'under-replication-scan.ts',
        find: "image.brokerMode(id)?.mode !== 'DECOMMISSIONING'",
        replace: 'id >= 0',
      },
      { file: 'under-replication-scan.ts', find: '!isActiveBroker(broker)', replace: 'broker === undefined' },
      { file: 'move-batch.ts', find: 'isPaused && !isRecovery', replace: 'isPaused' },
    ],
  },
];
