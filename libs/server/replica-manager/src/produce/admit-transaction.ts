import { MalformedInput } from '@milena/bytes';
import type { ErrorName, ProducerId, TopicPartition } from '@milena/model';
import { readBatchHeader, type BatchHeader } from '@milena/record-batch';
import type { HostedPartitions } from '../partition/hosted-partitions';
import { agreed, TransactionGuard } from '../partition/transaction-guard';
import type { AppendEntry, AppendTransaction } from './append-request';

/** A producer that is about to write its transaction's first records to some partitions. */
export interface TransactionBeginning extends AppendTransaction {
  readonly producerId: ProducerId;
  readonly producerEpoch: number;
  readonly partitions: readonly TopicPartition[];
}

/** Asks the coordinator of a transactional id; NONE when the transaction has the partitions. */
export type AskCoordinator = (beginning: TransactionBeginning) => Promise<ErrorName>;

/** Whether an entry may be appended: guarded, or refused by the coordinator. Undefined for one outside of transactions. */
export type Admission = { readonly guard: TransactionGuard; readonly error?: ErrorName } | undefined;

/**
 * Has the coordinator agree to what the entries of a request begin. Undefined when nobody has to be asked: `admissions` are
 * ready then.
 */
export function admitTransaction(
  hosted: HostedPartitions,
  transaction: AppendTransaction,
  entries: readonly AppendEntry[],
  ask: AskCoordinator,
): { readonly admissions: readonly Admission[]; readonly asked: Promise<readonly Admission[]> | undefined } {
  const admissions: Admission[] = [];
  const beginnings: {
    readonly partition: TopicPartition;
    readonly guard: TransactionGuard;
    readonly header: BatchHeader;
  }[] = [];
  for (const { topicPartition, topicId, batches } of entries) {
    const lookup = hosted.find(topicPartition, topicId);
    const header = headerOf(batches);
    const isGuarded = lookup.found && header?.isTransactional === true;
    const guard = isGuarded ? new TransactionGuard(lookup.partition, header) : undefined;
    admissions.push(guard === undefined ? undefined : { guard });
    if (isGuarded && guard?.isOpen === false) beginnings.push({ partition: topicPartition, guard, header });
  }
  const [first] = beginnings;
  if (first === undefined) return { admissions, asked: undefined };
  const { producerId, producerEpoch } = first.header;
  const partitions = beginnings.map(({ partition }) => partition);
  const beginning = { ...transaction, producerId, producerEpoch, partitions };
  const guards = beginnings.map(({ guard }) => guard);
  const asked = agreed(guards, () => ask(beginning)).then((error) => {
    if (error === 'NONE') return admissions;
    return admissions.map((admission) => (admission?.guard.isOpen === false ? { ...admission, error } : admission));
  });
  return { admissions, asked };
}

/** Undefined for bytes that are no batch: whoever checks them refuses them. */
function headerOf(batch: Buffer): BatchHeader | undefined {
  try {
    return readBatchHeader(batch);
  } catch (error) {
    if (error instanceof MalformedInput) return undefined;
    throw error;
  }
}

/** Why a batch of a transaction that its coordinator agreed to may not be written now; undefined when it may. */
export function admissionError(
  admission: Admission,
  batch: Buffer,
  { addsPartitions }: AppendTransaction,
): ErrorName | undefined {
  if (admission === undefined) return undefined;
  if (!admission.guard.admits) return 'INVALID_TXN_STATE';
  // Every epoch begins at 0 where each transaction has its own: a later batch means that the first ones were lost.
  const isGap = addsPartitions && admission.guard.isUnknown && readBatchHeader(batch).baseSequence !== 0;
  return isGap ? 'OUT_OF_ORDER_SEQUENCE_NUMBER' : undefined;
}
