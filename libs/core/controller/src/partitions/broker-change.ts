import type { MetadataImage, MetadataRecord } from '@milena/metadata';
import type { ControllerDefaults } from '../controller-defaults';
import type { UnfinishedSweep } from '../decision';
import { sweepBroker, type PartitionSweep, type SweepStepLimits } from './partition-sweep';
import { partitionRules, type BrokerAfter } from './partition-rules';

/** Options for updating a broker's partitions after the broker's state has changed. */
export interface BrokerChangeOptions {
  readonly defaults: ControllerDefaults;
  /** Whether the broker may have lost records in an unclean shutdown. */
  readonly isLossy?: boolean;
  /** Other brokers that count as fenced, because the decisions that follow at once fence them. */
  readonly alsoFenced?: ReadonlySet<number>;
  readonly limits?: SweepStepLimits;
}

/** The partition change records for a broker, and the sweep over the partitions that did not fit into the batch. */
export interface BrokerChange {
  readonly records: readonly MetadataRecord[];
  readonly unfinished?: UnfinishedSweep;
}

/**
 * Returns at most one batch of partition changes (see `settlePartition`) for a broker whose state changes, starting
 * with the partitions that it leads. The caller puts the broker's own change into the same batch, so that any later
 * active controller can derive the remaining changes.
 */
export function brokerChange(image: MetadataImage, after: BrokerAfter, options: BrokerChangeOptions): BrokerChange {
  return continueBrokerChange(image, sweepBroker(image, after.id), after, options);
}

/** Returns the next batch of a broker's sweep, given the broker's new state. */
export function continueBrokerChange(
  image: MetadataImage,
  sweep: PartitionSweep,
  after: BrokerAfter,
  { defaults, isLossy = false, alsoFenced, limits }: BrokerChangeOptions,
): BrokerChange {
  const brokerOf = (id: number): BrokerAfter | undefined => {
    const broker = id === after.id ? after : image.broker(id);
    return broker !== undefined && alsoFenced?.has(id) === true ? { ...broker, fenced: true } : broker;
  };
  const records = sweep.step(image, {
    rulesOf: partitionRules(image, defaults, brokerOf),
    ...(isLossy ? { lossyBroker: after.id } : {}),
    ...(limits === undefined ? {} : { limits }),
  });
  return { records, ...(sweep.isDone ? {} : { unfinished: { sweep, brokerId: after.id } }) };
}
