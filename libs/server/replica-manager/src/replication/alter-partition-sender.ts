import { callController } from '@milena/broker-lifecycle';
import { alterPartitionRpc } from '@milena/cluster-protocol';
import type { AlterPartitionOutcome, AlterPartitionRequest, AlterPartitionResponse } from '@milena/controller';
import type { ActiveControllerChannel } from '@milena/controller-client';
import type { ErrorName, Result, Uuid } from '@milena/model';
import { BatchingSender, type Logger, type Timers, type Tracer } from '@milena/platform';
import type { IsrProposal } from '@milena/replication';
import type { Partition } from '../partition/partition';
import { startIsrChangeTrace } from './isr-change-trace';

const CALL_TIMEOUT_MS = 5_000;
const BACKOFF = { initialMs: 50, maxMs: 1_000 };
/** ISR changes per request. They become one metadata batch, which every node applies in one step. */
const PROPOSALS_MAX = 2_000;

export interface AlterPartitionSenderOptions {
  readonly nodeId: number;
  readonly principal: string;
  readonly brokerEpoch: () => number;
  readonly controllerChannel: ActiveControllerChannel;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly tracer: Tracer;
  /** Runs the handling of one response, deferring the completion of delayed fetches until it has finished. */
  readonly together: (work: () => void) => void;
}

/**
 * Sends ISR changes to the active controller, one AlterPartition request at a time, batching the changes queued in the
 * meantime. The queue is bounded because each partition has at most one pending change.
 */
export class AlterPartitionSender {
  readonly #sender: BatchingSender<Partition, IsrProposal, Result<AlterPartitionResponse>>;

  constructor(private readonly options: AlterPartitionSenderOptions) {
    const { controllerChannel, timers, tracer, nodeId, together } = options;
    this.#sender = new BatchingSender({
      timers,
      backoff: BACKOFF,
      batchEntriesMax: PROPOSALS_MAX,
      send: (proposals) => {
        const trace = startIsrChangeTrace(tracer, nodeId, proposals);
        const request = this.#request(proposals);
        const response = callController(controllerChannel, alterPartitionRpc, request, CALL_TIMEOUT_MS, trace?.context);
        if (trace !== undefined) void response.then(trace.end);
        return response;
      },
      onResponse: (proposals, response, backoffs) => {
        together(() => this.#settle(proposals, response));
        // After a failed request, the backoff continues until the queue is empty, unless a backlog fills the requests.
        return response.ok && (backoffs === 0 || proposals.size === PROPOSALS_MAX) ? 'continue' : 'back off';
      },
    });
  }

  /** Queues an ISR change. It replaces an unsent change of the same partition. */
  enqueue(partition: Partition, proposal: IsrProposal): void {
    this.#sender.enqueue(partition, proposal);
  }

  close(): void {
    this.#sender.close();
  }

  #request(proposals: ReadonlyMap<Partition, IsrProposal>): AlterPartitionRequest {
    const { principal, nodeId, brokerEpoch } = this.options;
    const topics = new Map<Uuid, AlterPartitionRequest['topics'][number]['partitions'][number][]>();
    for (const [{ topicId, topicPartition, settings }, { kind, leaderEpoch, partitionEpoch, newIsr }] of proposals) {
      const { partition } = topicPartition;
      const siblings = topics.get(topicId) ?? [];
      // A leader has no recovery work to do after an unclean election, so its first ISR change marks it RECOVERED.
      const what = { leaderEpoch, partitionEpoch, newIsr, leaderRecoveryState: 'RECOVERED' as const };
      siblings.push({ partition, ...what, minInsyncReplicas: settings.minInsyncReplicas, resigns: kind === 'resign' });
      topics.set(topicId, siblings);
    }
    return {
      principal,
      brokerId: nodeId,
      brokerEpoch: brokerEpoch(),
      topics: [...topics].map(([topicId, partitions]) => ({ topicId, partitions })),
    };
  }

  #settle(proposals: ReadonlyMap<Partition, IsrProposal>, response: Result<AlterPartitionResponse>): void {
    if (!response.ok) {
      const { code, message } = response.error;
      this.options.logger.warn('failed to send ISR changes to the controller; retrying unless the error is final', {
        error: code,
        message,
        partitions: proposals.size,
      });
    }
    const outcomes = new Map<string, AlterPartitionOutcome['result']>();
    for (const { topicId, partitions } of response.ok ? response.value.topics : []) {
      for (const { partition, result } of partitions) outcomes.set(`${topicId}:${partition}`, result);
    }
    for (const [partition, proposal] of proposals) {
      const key = `${partition.topicId}:${partition.topicPartition.partition}`;
      const result = outcomes.get(key);
      if (result?.ok === true) partition.asLeader.proposalAccepted(proposal, result.value);
      else
        this.#failed(
          partition,
          proposal,
          result?.error.code ?? (response.ok ? 'UNKNOWN_SERVER_ERROR' : response.error.code),
        );
    }
  }

  #failed(partition: Partition, proposal: IsrProposal, error: ErrorName): void {
    if (partition.asLeader.proposalFailed(proposal, error)) this.#sender.requeue(partition, proposal);
  }
}
