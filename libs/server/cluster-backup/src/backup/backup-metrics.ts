import type { Counter, Meter } from '@milena/platform';
import type { BackupPart } from '../format/backup-keys';

/** The metrics of a broker's backups. */
export class BackupMetrics {
  readonly errors: Counter;
  readonly #bytes: Counter;

  constructor(
    private readonly meter: Meter,
    status: () => { readonly lastSuccessMs: number },
  ) {
    this.errors = meter.counter('milena_backup_errors_total', 'Attempts to upload a backup that failed.');
    this.#bytes = meter.counter('milena_backup_uploaded_bytes_total', 'Bytes of the backups that were uploaded.');
    meter.gauge(
      'milena_backup_last_success_timestamp_seconds',
      "Time as of which the object store has all of this broker's parts of the backup.",
      () => {
        const { lastSuccessMs } = status();
        return lastSuccessMs < 0 ? [] : [{ labels: {}, value: lastSuccessMs / 1000 }];
      },
    );
  }

  uploaded(part: BackupPart, sizeBytes: number): void {
    const labels = { part: part.replace(/\/.*/, '') };
    this.meter.counter('milena_backup_uploads_total', 'Backups that were uploaded, by part.', labels).add(1);
    this.#bytes.add(sizeBytes);
  }
}
