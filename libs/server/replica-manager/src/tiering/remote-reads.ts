import type { RemoteReader } from '@milena/log-store';

/** How a broker with tiered storage reads records below the local log start offset. */
export interface RemoteReads {
  readonly reader: RemoteReader;
  /** `remote.fetch.max.wait.ms` */
  readonly fetchWaitMs: () => number;
  /** `remote.list.offsets.request.timeout.ms` */
  readonly lookupTimeoutMs: () => number;
}
