import type { Plain } from '@milena/cluster-protocol';
import { failure, randomUuid, success, type Result } from '@milena/model';
import type {
  ReadRestoreReportRequest,
  ReadRestoreReportResponse,
  StartRestoreRequest,
  StartRestoreResponse,
} from '@milena/proto/broker/broker_backup';
import type { BackupContext } from '../backup-context';
import { RestoreReport } from './restore-report';
import { runRestore } from './run-restore';

const OPTIONS = ['validateOnly', 'takeOver', 'allowDataLoss', 'unlimitedRetention'] as const;

interface Run {
  readonly runId: string;
  readonly request: Plain<StartRestoreRequest>;
  readonly report: RestoreReport;
  outcome: Result<void> | undefined;
}

/** Runs one restore at a time in the background, and retains the report of the latest. */
export class RestoreRunner {
  #run: Run | undefined;

  constructor(private readonly context: BackupContext) {}

  get isRunning(): boolean {
    return this.#run !== undefined && this.#run.outcome === undefined;
  }

  /** Starts a restore. If one with the same options is running, returns that one. */
  start(request: Plain<StartRestoreRequest>): Result<Plain<StartRestoreResponse>> {
    const { random, clock } = this.context.platform;
    if (this.#run !== undefined && this.isRunning) {
      const running = this.#run.request;
      if (OPTIONS.every((option) => running[option] === request[option])) return success({ runId: this.#run.runId });
      const what = running.validateOnly ? 'The dry run of a restore' : 'A restore';
      return failure('POLICY_VIOLATION', `${what} with other options is in progress; ${running.principal} started it.`);
    }
    const runId = randomUuid((count) => random.bytes(count));
    this.#run = { runId, request, report: new RestoreReport(clock), outcome: undefined };
    void this.#execute(this.#run);
    return success({ runId });
  }

  /** Returns the next messages of a run's report and, after the last one, the run's error. */
  read({ runId, position }: Plain<ReadRestoreReportRequest>): Result<Plain<ReadRestoreReportResponse>> {
    if (this.#run?.runId !== runId)
      return failure('RESOURCE_NOT_FOUND', 'The broker has restarted during the restore. Repeat it to continue.');
    const { report, outcome } = this.#run;
    const messages = report.page(position);
    if (messages.length === 0 && outcome?.ok === false) return outcome;
    return success({ messages, complete: outcome?.ok === true && position + messages.length >= report.length });
  }

  async #execute(run: Run): Promise<void> {
    const { logger } = this.context.platform;
    const { remoteAddress: _address, ...facts } = run.request;
    logger.info('restore started', facts);
    try {
      run.outcome = await runRestore(this.context, run.request, run.report);
    } catch (error) {
      // The bucket is untrusted input, and a number in it that no message can carry must not stop the broker.
      run.outcome = failure('UNKNOWN_SERVER_ERROR', `Failed to restore the backup: ${String(error)}`);
    }
    if (run.outcome.ok) logger.info('restore finished', { ...facts, dataLossCount: run.report.dataLossCount });
    else logger.error('failed to restore backup', { ...facts, error: run.outcome.error.message });
  }
}
