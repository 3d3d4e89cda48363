import * as api from '@milena/kafka-protocol';
import {
  cluster,
  clusterOr,
  group,
  mayDescribeTopic,
  to,
  topic,
  type AnyPermission,
  type Check,
  type Guard,
} from './permission';
import { mapInSlices } from '../map-in-slices';

/** First version of AddPartitionsToTxn that only brokers send (KIP-890). */
const BROKER_ONLY_SINCE = 4;

const writes: Check<{ readonly transactionalId: string | null }> = ({ transactionalId }, { access }) =>
  access.denial('WRITE', 'TRANSACTIONAL_ID', transactionalId ?? '');

/** If any topic is denied, no partition is added, and the allowed topics get OPERATION_NOT_ATTEMPTED. */
const addsAll: Guard<typeof api.addPartitionsToTxn> = async (request, context, next) => {
  const errors = request.v3AndBelowTopics.map((each) => topic('WRITE')(each, context));
  if (errors.every((error) => error === undefined)) return next(request);
  const results = await mapInSlices(context, request.v3AndBelowTopics.entries(), ([index, each]) => {
    const part = { ...request, v3AndBelowTopics: [each] };
    const error = errors[index] ?? 'OPERATION_NOT_ATTEMPTED';
    return api.errorResponseOf(api.addPartitionsToTxn, context.apiVersion, part, error).resultsByTopicV3AndBelow ?? [];
  });
  return { throttleTimeMs: 0, resultsByTopicV3AndBelow: results.flat() };
};

/** The ACL rules of the producer id and transaction APIs. */
export const TRANSACTION_PERMISSIONS: readonly AnyPermission[] = [
  to(api.initProducerId).needs((request, context) => {
    if (request.transactionalId !== null) return writes(request, context);
    return context.access.writesSomeTopic() ? undefined : context.access.denial('IDEMPOTENT_WRITE', 'CLUSTER');
  }),
  to(api.addPartitionsToTxn)
    .needs(({ v3AndBelowTransactionalId: transactionalId }, context) =>
      (context.apiVersion >= BROKER_ONLY_SINCE ? cluster('CLUSTER_ACTION') : writes)({ transactionalId }, context),
    )
    .by(addsAll),
  to(api.addOffsetsToTxn).needs(writes).needs(group('READ')),
  to(api.txnOffsetCommit).needs(writes).needs(group('READ')).each('topics', topic('READ')),
  to(api.endTxn).needs(writes),
  to(api.writeTxnMarkers)
    .changes()
    .needs(clusterOr('ALTER', cluster('CLUSTER_ACTION'))),
  to(api.describeTransactions)
    .each('transactionalIds', (id, { access }) => access.denial('DESCRIBE', 'TRANSACTIONAL_ID', id))
    .filtersResponse(({ transactionStates }, context) => ({
      transactionStates: transactionStates.map((each) => ({
        ...each,
        topics: each.topics.filter((one) => mayDescribeTopic(one, context)),
      })),
    })),
  // Its handler checks DESCRIBE for each transactional id, before it matches the id against the pattern.
  to(api.listTransactions),
];
