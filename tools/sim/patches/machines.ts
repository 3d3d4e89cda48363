// Planted bugs in the rules that count machines. README.md describes the format.
import type { PatchedBug } from '../apply-patches.ts';

export const MACHINE_BUGS: PatchedBug[] = [
  {
    bug: 'machines: new partitions are placed by broker',
    profile: 'machines',
    patches: [{ file: 'replica-placement.ts', find: 'left.machine.chosen - right.machine.chosen', replace: '0' }],
  },
  {
    bug: 'machines: plans count brokers',
    profile: 'machines',
    patches: [
      { file: 'choose-broker.ts', after: 'const rank =', find: 'crowding(replicas, broker)', replace: '0' },
      { file: 'machine-sharing.ts', find: 'machineSharingBan(context, to.length)', replace: "''" },
    ],
  },
  {
    bug: 'machines: min.insync.replicas counts brokers',
    profile: 'machines',
    patches: [{ file: 'leader-state.ts', find: 'this.#options.machineOf', replace: 'String' }],
  },
  {
    bug: 'machines: the controller is isolated if most brokers are silent',
    profile: 'machines',
    patches: [
      { file: 'fast-fencing.ts', find: 'responsive.map(machineOf)', replace: 'responsive.map(({ id }) => `${id}`)' },
      { file: 'fast-fencing.ts', find: 'unfenced.map(machineOf)', replace: 'unfenced.map(({ id }) => `${id}`)' },
    ],
  },
  {
    bug: "machines: only the consent of the controller's own node is handed over",
    profile: 'machines',
    patches: [
      {
        file: 'consent-handover.ts',
        find: 'machineId === own || machineControllerIds(image, machineId).includes(nodeId)',
        replace: 'false',
      },
    ],
  },
];
