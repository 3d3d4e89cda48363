import { reportMirrorPartitionsRpc } from '@milena/cluster-protocol';
import { MIRROR_REPORTS_MAX, type MirrorPartitionReport } from '@milena/controller';
import { callController, type ActiveControllerChannel } from '@milena/controller-client';
import { failure, type Result } from '@milena/model';
import { BatchingSender, type Platform } from '@milena/platform';
import type { MirrorLeader } from '@milena/replica-manager';

const CALL_TIMEOUT_MS = 10_000;
const BACKOFF = { initialMs: 100, maxMs: 1_000 };

export interface MirrorReporterOptions {
  readonly platform: Pick<Platform, 'timers'>;
  readonly config: { readonly nodeId: number };
  readonly controllerChannel: ActiveControllerChannel;
  readonly principal: string;
  readonly brokerEpoch: () => number;
}

interface Pending {
  readonly report: MirrorPartitionReport;
  readonly settle: (result: Result<null>) => void;
}

/** Sends the reports of a broker's mirror partitions to the active controller, in batches. */
export class MirrorReporter {
  readonly #sender: BatchingSender<string, Pending, Result<readonly Result<null>[]>>;

  constructor(private readonly options: MirrorReporterOptions) {
    this.#sender = new BatchingSender({
      timers: options.platform.timers,
      backoff: BACKOFF,
      batchEntriesMax: MIRROR_REPORTS_MAX,
      send: (batch) => this.#send(Array.from(batch.values(), ({ report }) => report)),
      onResponse: (batch, response) => {
        for (const [index, { settle }] of [...batch.values()].entries()) {
          const result = response.ok ? response.value[index] : response;
          settle(result ?? failure('UNKNOWN_SERVER_ERROR', 'the active controller returned no result for the report'));
        }
        return response.ok ? 'continue' : 'back off';
      },
    });
  }

  /**
   * Makes one attempt, and succeeds once the event is committed. The promise never settles if a later report of the same
   * partition replaces this one in the queue, or if the reporter closes.
   */
  report(
    leader: Pick<MirrorLeader, 'topicId' | 'topicPartition' | 'leaderEpoch'>,
    event: MirrorPartitionReport['event'],
  ): Promise<Result<null>> {
    const { topicId, leaderEpoch, topicPartition } = leader;
    const report = { topicId, partition: topicPartition.partition, leaderEpoch, event };
    return new Promise((settle) => this.#sender.enqueue(`${topicId}-${report.partition}`, { report, settle }));
  }

  close(): void {
    this.#sender.close();
  }

  async #send(reports: readonly MirrorPartitionReport[]): Promise<Result<readonly Result<null>[]>> {
    const { controllerChannel, principal, config, brokerEpoch } = this.options;
    if (brokerEpoch() < 0) return failure('BROKER_ID_NOT_REGISTERED', 'the broker has not registered yet');
    const request = { principal, brokerId: config.nodeId, brokerEpoch: brokerEpoch(), reports };
    const response = await callController(controllerChannel, reportMirrorPartitionsRpc, request, CALL_TIMEOUT_MS);
    return response.ok ? response.value.result : response;
  }
}
