import type { AlterPartitionProposal, AlterPartitionRequest, AlterPartitionResponse } from '@milena/controller';
import type { MetadataImage } from '@milena/metadata';
import type { World } from '../world';

/** An AlterPartition request and the controller's response. */
export interface AlterPartitionExchange {
  readonly request: AlterPartitionRequest;
  readonly response: AlterPartitionResponse;
  /** When the partition leader sent the request, in virtual milliseconds. */
  readonly sentMs: number;
  /** The metadata that was committed before the request reached the controller. */
  readonly before: Pick<MetadataImage, 'broker'>;
}

/**
 * Checks AlterPartition responses. P9: after INELIGIBLE_REPLICA the leader stops waiting for the proposed member, so no
 * copy of that request that was still in flight may be accepted. P13: no broker joins the ISR with the broker epoch of
 * a previous incarnation (KIP-903).
 */
export class AlterPartitionChecker {
  /** When each proposal was last rejected with INELIGIBLE_REPLICA, in virtual milliseconds. */
  readonly #rejectedMs = new Map<string, number>();

  constructor(private readonly world: World) {}

  check(verdict: AlterPartitionExchange): void {
    for (const [topicIndex, { topicId, partitions }] of verdict.request.topics.entries()) {
      for (const [index, proposal] of partitions.entries()) {
        const result = verdict.response.topics[topicIndex]?.partitions[index]?.result;
        // A proposal with a newer broker epoch of the same member is a new proposal, and not a copy.
        const members = proposal.newIsr.map(({ brokerId, brokerEpoch }) => `${brokerId}@${brokerEpoch}`).join();
        const name = `ISR ${members} for ${topicId}-${proposal.partition} in partition epoch ${proposal.partitionEpoch}`;
        if (result?.ok === true) this.#checkAccepted(name, proposal, verdict);
        else if (result?.error.code === 'INELIGIBLE_REPLICA') {
          this.world.mark('a proposal named a replica that was not eligible');
          this.#rejectedMs.set(name, this.world.time.nowMs());
        }
      }
    }
  }

  #checkAccepted(name: string, { newIsr }: AlterPartitionProposal, { sentMs, before }: AlterPartitionExchange): void {
    if (sentMs < (this.#rejectedMs.get(name) ?? -Infinity)) {
      this.world.report(
        'P9 a rejected AlterPartition stays rejected',
        `${name} was rejected, then an older copy accepted`,
      );
    }
    for (const { brokerId, brokerEpoch } of newIsr) {
      if (brokerEpoch === -1 || brokerEpoch >= (before.broker(brokerId)?.epoch ?? -1)) continue;
      this.world.report(
        'P13 no stale broker epoch joins the ISR',
        `${name} has broker ${brokerId} in epoch ${brokerEpoch}`,
      );
    }
  }
}
