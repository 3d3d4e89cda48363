import type { ScramMechanism } from '@milena/metadata';

/** The mechanism of the one credential that a new user gets. */
export const DEFAULT_SCRAM_MECHANISM: ScramMechanism = 'SCRAM-SHA-512';

/**
 * Decides which credentials get a user's new password: the `named` ones, or else the user's `current` ones, or else the
 * default. All others are deleted, so that no old password stays valid.
 */
export function passwordChange({
  named,
  current,
}: Readonly<Record<'named' | 'current', readonly ScramMechanism[]>>): Record<
  'upserted' | 'deleted',
  readonly ScramMechanism[]
> {
  const upserted = [named, current].find((list) => list.length > 0) ?? [DEFAULT_SCRAM_MECHANISM];
  return { upserted, deleted: current.filter((mechanism) => !upserted.includes(mechanism)) };
}
