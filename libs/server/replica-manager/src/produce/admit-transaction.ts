import type { ErrorName, ProducerId, TopicPartition } from '@milena/model';
import { readBatchHeader, tryReadBatchHeader, type BatchHeader } from '@milena/record-batch';
import type { HostedPartitions } from '../partition/hosted-partitions';
import { verifyWithCoordinator, TransactionGuard } from '../partition/transaction-guard';
import type { AppendEntry, AppendTransaction } from './append-request';

/** A request to verify or add the partitions to which a producer is about to write its transaction's first records. */
export interface TransactionVerificationRequest extends AppendTransaction {
  readonly producerId: ProducerId;
  readonly producerEpoch: number;
  readonly partitions: readonly TopicPartition[];
}

/** Calls the transaction coordinator. Resolves to NONE if the partitions are part of the transaction. */
export type VerifyTransaction = (beginning: TransactionVerificationRequest) => Promise<ErrorName>;

/**
 * The verification state of a produce entry: its guard and the coordinator's error, if any. Undefined if not
 * transactional.
 */
export type Admission = { readonly guard: TransactionGuard; readonly error?: ErrorName } | undefined;

/**
 * Verifies with the coordinator the partitions in which a produce request opens a transaction. `requested` resolves to the
 * result. It is undefined if no verification is needed; `admissions` is then final.
 */
export function admitTransaction(
  hosted: HostedPartitions,
  transaction: AppendTransaction,
  entries: readonly AppendEntry[],
  send: VerifyTransaction,
): { readonly admissions: readonly Admission[]; readonly requested: Promise<readonly Admission[]> | undefined } {
  const admissions: Admission[] = [];
  const beginnings: {
    readonly partition: TopicPartition;
    readonly guard: TransactionGuard;
    readonly header: BatchHeader;
  }[] = [];
  for (const { topicPartition, topicId, batches } of entries) {
    const lookup = hosted.find(topicPartition, topicId);
    const header = tryReadBatchHeader(batches);
    const isGuarded = lookup.found && header?.isTransactional === true;
    const guard = isGuarded ? new TransactionGuard(lookup.partition, header) : undefined;
    admissions.push(guard === undefined ? undefined : { guard });
    if (isGuarded && guard?.isOpen === false) beginnings.push({ partition: topicPartition, guard, header });
  }
  const [first] = beginnings;
  if (first === undefined) return { admissions, requested: undefined };
  const { producerId, producerEpoch } = first.header;
  const partitions = beginnings.map(({ partition }) => partition);
  const beginning = { ...transaction, producerId, producerEpoch, partitions };
  const guards = beginnings.map(({ guard }) => guard);
  const requested = verifyWithCoordinator(guards, () => send(beginning)).then((error) => {
    if (error === 'NONE') return admissions;
    return admissions.map((admission) => (admission?.guard.isOpen === false ? { ...admission, error } : admission));
  });
  return { admissions, requested };
}

/**
 * Returns the error if a transactional batch must not be appended despite a successful verification, else undefined.
 */
export function admissionError(
  admission: Admission,
  batch: Buffer,
  { addsPartitions }: AppendTransaction,
): ErrorName | undefined {
  if (admission === undefined) return undefined;
  if (!admission.guard.admits) return 'INVALID_TXN_STATE';
  // With transaction protocol v2 each transaction has a new epoch and starts at sequence 0, so earlier batches were
  // lost.
  const isGap = addsPartitions && admission.guard.isUnknown && readBatchHeader(batch).baseSequence !== 0;
  return isGap ? 'OUT_OF_ORDER_SEQUENCE_NUMBER' : undefined;
}
