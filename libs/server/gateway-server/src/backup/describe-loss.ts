import type { Plain } from '@milena/cluster-protocol';
import type { BackupStatus } from '@milena/proto/broker/broker_backup';

/** Describes the loss of offsets or schemas that the pins of the backup mark. Returns undefined if there is no pin. */
export function describeLoss(
  statuses: readonly Plain<BackupStatus>[],
): { readonly problem: string; readonly action: string } | undefined {
  const pins = [...new Set(statuses.flatMap((status) => status.pins))];
  if (pins.length === 0) return undefined;
  const has = (part: string): boolean => pins.some((key) => key.startsWith(`backup/${part}/`));
  const losses = [
    ...(has('schemas') ? ['Schemas were lost, and the registry may issue their ids again for other schemas.'] : []),
    ...(has('offsets') ? ['Committed offsets were lost, so consumers may repeat or skip records.'] : []),
  ];
  const others = pins.length > 1 ? ` and ${pins.length - 1} more *.pinned below backup/` : '';
  return {
    problem: `${losses.join(' ')} The last backup before the loss is pinned.`,
    action: `Recover what you need from the pinned backup. Then end this report, and give that backup up, by deleting the object ${statuses[0]?.url}/${pins[0]}${others}.`,
  };
}
