import type { MirroredEpochs } from '@milena/replication';
import { NumberMarker } from './number-marker';
import type { PartitionLogOptions } from '../base/log-options';

/** The marker `mirrored-<epoch>` (see the README). Recovery rebuilds the producer state before there is any metadata. */
export class MirrorMarker extends NumberMarker<number> implements MirroredEpochs {
  /** `names` are the files in the partition directory. */
  constructor(options: Pick<PartitionLogOptions, 'disk' | 'dir'>, names: readonly string[]) {
    super(options, 'mirrored', names);
  }

  get firstLocalEpoch(): number | undefined {
    return this.value;
  }
}
