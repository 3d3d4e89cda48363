/** The zxid, time and epoch of a metadata log batch. All znodes that the batch changed share one instance. */
export interface LogChange {
  /** Offset of the batch's last record plus one. */
  readonly zxid: number;
  /** Time at which the leader appended the batch, in ms since the Unix epoch. */
  readonly timestampMs: number;
  /** Leader epoch of the batch. */
  readonly epoch: number;
}

/** The change recorded in znodes that exist before the first record. */
export const BEFORE_THE_LOG: LogChange = { zxid: 0, timestampMs: 0, epoch: 0 };
