import { CommandFailure } from '../command-failure';

/** The target replica assignment of one partition. */
export interface Placement {
  readonly partition: number;
  readonly brokerIds: readonly number[];
}

/** Parses a partition number. Throws a CommandFailure that names `place`, the option or argument, if it is invalid. */
export function partitionNumber(text: string, place: string): number {
  if (!/^\d{1,9}$/.test(text)) throw new CommandFailure(2, `${place} ${text}: must be a partition number`);
  return Number(text);
}

/** Parses `partition=broker,broker...`. Throws a CommandFailure if it is malformed. */
export function placement(text: string): Placement {
  const [, partition = '', brokers = ''] = /^(\d{1,9})=(\d{1,9}(?:,\d{1,9})*)$/.exec(text) ?? [];
  if (partition === '') {
    throw new CommandFailure(2, `${text}: must be partition=broker,broker,..., the preferred leader first`);
  }
  return { partition: Number(partition), brokerIds: brokers.split(',').map(Number) };
}
