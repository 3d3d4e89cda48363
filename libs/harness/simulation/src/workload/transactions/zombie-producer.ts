import type { Attempt, Identity, TransactionRequests, TransactionRequestsOptions } from './transaction-requests';

/** No transaction commits this offset: their numbers begin at 1. */
const ZOMBIE_OFFSET = 0;

/** A producer that was fenced while its transaction had records in every partition. */
export interface Zombie {
  readonly identity: Identity;
  /** Whether the transaction had an offset, too. */
  readonly hasOffset: boolean;
  /** The sequence number of the producer's next batch for the first partition. */
  readonly nextSequence: number;
}

/**
 * T6: sends every kind of transactional request once with a stale producer epoch, after InitProducerId has returned a newer one.
 * None may succeed. If a response is lost, T5 and T10 find the record or the offset that was accepted.
 */
export async function sendZombieRequests(
  { world, name, version, partitions }: TransactionRequestsOptions,
  requests: TransactionRequests,
  { identity, hasOffset, nextSequence: sequence }: Zombie,
): Promise<void> {
  const expectRejected = async (api: string, sent: Promise<Attempt | undefined>): Promise<void> => {
    const attempt = await sent;
    if (attempt?.isCurrent !== true) return;
    if (attempt.error === 'PRODUCER_FENCED') world.mark('a zombie producer was fenced');
    if (attempt.error !== 'NONE') return;
    const message = `${name}: ${api} succeeded with the fenced epoch ${identity.producerEpoch}`;
    world.report('T6 zombie producers are fenced', message);
  };
  // Without an abort marker in __consumer_offsets only the verification stops the request, and as in Kafka a deposed
  // transaction coordinator can pass that.
  const commitsOffset = version === 2 || hasOffset;
  await Promise.all([
    expectRejected('Produce', requests.produce(identity, partitions[0], { value: `${name}:zombie`, sequence })()),
    commitsOffset && expectRejected('TxnOffsetCommit', requests.txnOffsetCommit(identity, ZOMBIE_OFFSET)),
    expectRejected('AddPartitionsToTxn', requests.addPartitions(identity)),
    expectRejected('EndTxn', requests.endTxn(identity, true)),
    expectRejected('InitProducerId', requests.initProducerId(identity)),
  ]);
}
