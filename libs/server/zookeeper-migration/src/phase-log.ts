import type { Platform, TraceContext } from '@milena/platform';
import type { MigrationStatus } from '@milena/zookeeper-controller';

/** Logs and traces each change of the migration's phase, and logs each change of what holds the migration up. */
export class PhaseLog {
  #phase: MigrationStatus['phase'] | undefined;
  #obstacles = '';

  constructor(private readonly platform: Pick<Platform, 'logger' | 'tracer'>) {}

  /** `cause` is the trace of the metadata change that led to the status. */
  note({ phase, migrationId = '', nextStep, waitingFor, findings }: MigrationStatus, cause?: TraceContext): void {
    const { logger, tracer } = this.platform;
    if (phase === 'NONE') return;
    if (phase !== this.#phase) {
      const previous = this.#phase === undefined ? {} : { 'milena.migration.previous_phase': this.#phase };
      const attributes = { 'milena.migration.id': migrationId, 'milena.migration.phase': phase, ...previous };
      tracer.startSpan(`phase ${phase}`, { parent: cause, attributes }).end();
      logger.info('the migration to KRaft is in a new phase', { phase, previous: this.#phase, migrationId, nextStep });
      this.#phase = phase;
    }
    const obstacles = [
      ...findings.flatMap(({ severity, message }) => (severity === 'BLOCKER' ? [message] : [])),
      ...waitingFor.map(({ nodeId, reason }) => `node ${nodeId}: ${reason}`),
    ].join('; ');
    if (obstacles !== '' && obstacles !== this.#obstacles)
      logger.info('the migration to KRaft is waiting', { phase, obstacles });
    this.#obstacles = obstacles;
  }
}
