import type { Plain } from '@milena/cluster-protocol';
import { failure, randomUuid, success, type Result } from '@milena/model';
import type {
  ReadRestoreReportRequest,
  ReadRestoreReportResponse,
  StartRestoreRequest,
  StartRestoreResponse,
} from '@milena/proto/broker/broker_backup';
import { withoutOldKey, type BackupContext } from '../backup-context';
import type { PointCatalog } from '../points/point-catalog';
import { restoreCluster } from './restore-cluster';
import { RestoreReport } from './restore-report';
import { restoreTopic } from './restore-topic';
import { verifyBackup } from './verify-backup';

const OPTIONS = [
  'validateOnly',
  'takeOver',
  'allowDataLoss',
  'unlimitedRetention',
  'asOfMs',
  'topic',
  'topicId',
  'newTopic',
  'verify',
  'checksums',
] as const;

interface Run {
  readonly runId: string;
  readonly request: Plain<StartRestoreRequest>;
  readonly report: RestoreReport;
  outcome: Result<void> | undefined;
}

/**
 * Runs one restore and one verification at a time in the background, and retains the latest report of each. A verification
 * can take hours, and must not keep a deleted topic from being restored.
 */
export class RestoreRunner {
  readonly #runs = new Map<'restore' | 'verification', Run>();

  constructor(
    private readonly context: BackupContext,
    private readonly catalog: PointCatalog,
    /** Has a recovery point made soon, if this broker coordinates them. */
    private readonly requestPoint: () => void,
  ) {}

  /** Whether a restore or its dry run is in progress. */
  get isRunning(): boolean {
    const run = this.#runs.get('restore');
    return run !== undefined && run.outcome === undefined;
  }

  /** Starts a restore or a verification. If one with the same options is running, returns that one. */
  start(request: Plain<StartRestoreRequest>): Result<Plain<StartRestoreResponse>> {
    const { random, clock } = this.context.platform;
    const kind = request.verify ? 'verification' : 'restore';
    const last = this.#runs.get(kind);
    if (last !== undefined && last.outcome === undefined) {
      if (OPTIONS.every((option) => last.request[option] === request[option])) return success({ runId: last.runId });
      const what = last.request.validateOnly && !request.verify ? 'The dry run of a restore' : `A ${kind}`;
      return failure(
        'POLICY_VIOLATION',
        `${what} with other options is in progress; ${last.request.principal} started it.`,
      );
    }
    const runId = randomUuid((count) => random.bytes(count));
    const run = { runId, request, report: new RestoreReport(clock), outcome: undefined };
    this.#runs.set(kind, run);
    void this.#execute(run);
    return success({ runId });
  }

  /** Returns the next messages of a run's report and, after the last one, the run's error. */
  read({ runId, position }: Plain<ReadRestoreReportRequest>): Result<Plain<ReadRestoreReportResponse>> {
    const run = [...this.#runs.values()].find((each) => each.runId === runId);
    if (run === undefined)
      return failure('RESOURCE_NOT_FOUND', 'The broker has restarted during the restore. Repeat it to continue.');
    const { report, outcome } = run;
    const messages = report.page(position);
    if (messages.length === 0 && outcome?.ok === false) return outcome;
    return success({ messages, complete: outcome?.ok === true && position + messages.length >= report.length });
  }

  async #execute(run: Run): Promise<void> {
    const { logger } = this.context.platform;
    const { remoteAddress: _address, ...facts } = run.request;
    const { verify } = facts;
    logger.info(verify ? 'verification of the backup started' : 'restore started', facts);
    try {
      run.outcome = await this.#carryOut(run);
    } catch (error) {
      // The bucket is untrusted input, and a number in it that no message can carry must not stop the broker.
      run.outcome = failure('UNKNOWN_SERVER_ERROR', `Failed to read the backup: ${String(error)}`);
    }
    const { dataLossCount } = run.report;
    if (run.outcome.ok) logger.info(verify ? 'verified the backup' : 'restore finished', { ...facts, dataLossCount });
    else
      logger.error(verify ? 'failed to verify backup' : 'failed to restore backup', {
        ...facts,
        error: run.outcome.error.message,
      });
  }

  async #carryOut({ request, report }: Run): Promise<Result<void>> {
    const { context, catalog } = this;
    const source = request.verify || request.topic !== '' ? context.store : context.source;
    if (source === undefined)
      return failure(
        'INVALID_CONFIG',
        `Broker ${context.config.nodeId} has no remote.log.restore.url. Set it on all brokers.`,
      );
    const dryRun = { ...context, source, request, report, isDryRun: true };
    if (request.verify) return verifyBackup(withoutOldKey(dryRun), catalog);
    const summary = await (request.topic === '' ? restoreCluster(dryRun) : restoreTopic(dryRun, catalog));
    if (!summary.ok) return summary;
    // No point has the topic under its new id, so a restore of the cluster would bring a compacted one back empty.
    if (request.topic !== '' && !request.validateOnly) this.requestPoint();
    return success(report.add({ case: 'summary', value: summary.value }));
  }
}
