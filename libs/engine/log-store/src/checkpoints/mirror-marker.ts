import type { MirroredEpochs } from '@milena/replication';
import type { PartitionLogOptions } from '../partition-log-types';
import { NumberMarker } from './number-marker';

/**
 * The empty file `mirrored-<epoch>` in a partition directory: the batches with a lower leader epoch were mirrored from
 * another cluster. Recovery needs it, because it rebuilds the producer state before the broker has any metadata.
 */
export class MirrorMarker extends NumberMarker<number> implements MirroredEpochs {
  /** `names` are the files in the partition directory. */
  constructor(options: Pick<PartitionLogOptions, 'disk' | 'dir'>, names: readonly string[]) {
    super(options, 'mirrored', names);
  }

  get firstLocalEpoch(): number | undefined {
    return this.value;
  }
}
