import type { Counter, Meter } from '@milena/platform';
import type { BackupPart } from '../format/backup-keys';

/** The metrics of a broker's backups. */
export class BackupMetrics {
  readonly errors: Counter;
  readonly #bytes: Counter;

  constructor(private readonly meter: Meter) {
    this.errors = meter.counter('milena_backup_errors_total', 'Attempts to upload a backup that failed.');
    this.#bytes = meter.counter('milena_backup_uploaded_bytes_total', 'Bytes of the backups that were uploaded.');
  }

  /** Registers the gauges. A value below 0 gives no sample. */
  observe(read: Readonly<Record<'lastSuccessMs' | 'pointMs' | 'overdue' | 'unprotectedTopics', () => number>>): void {
    const { meter } = this;
    const samples = (value: number) => (value < 0 ? [] : [{ labels: {}, value }]);
    meter.gauge(
      'milena_backup_last_success_timestamp_seconds',
      "Time as of which the object store has all of this broker's parts of the backup.",
      () => samples(read.lastSuccessMs() / 1000),
    );
    meter.gauge(
      'milena_backup_recovery_point_timestamp_seconds',
      'Time of the newest recovery point. Only the broker that coordinates them reports it.',
      () => samples(read.pointMs() / 1000),
    );
    meter.gauge(
      'milena_backup_recovery_point_overdue',
      '1 if the newest recovery point is older than three intervals and a minute, else 0. Only their coordinator reports it.',
      () => samples(read.overdue()),
    );
    meter.gauge(
      'milena_backup_unprotected_topics',
      'Number of topics whose records the last recovery point lacks. Only the coordinator of the points reports it.',
      () => samples(read.unprotectedTopics()),
    );
  }

  uploaded(part: BackupPart | 'point' | 'compacted', sizeBytes: number): void {
    const labels = { part: part.replace(/\/.*/, '') };
    this.meter.counter('milena_backup_uploads_total', 'Backups that were uploaded, by part.', labels).add(1);
    this.#bytes.add(sizeBytes);
  }
}
