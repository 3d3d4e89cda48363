import type { Offset } from '@milena/model';
import { NumberMarker } from './number-marker';
import type { PartitionLogOptions } from '../base/log-options';

/** The marker `tiered-<offset>` (see the README). A start that is too high would make the leader delete remote records. */
export class LogStartMarker extends NumberMarker<Offset> {
  /** `names` are the files in the partition directory. */
  constructor(options: Pick<PartitionLogOptions, 'disk' | 'dir'>, names: readonly string[]) {
    super(options, 'tiered', names);
  }

  /** The log start offset of a tiered log; undefined if the log is not tiered. */
  get offset(): Offset | undefined {
    return this.value;
  }
}
