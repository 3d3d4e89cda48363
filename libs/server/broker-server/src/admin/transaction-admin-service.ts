import { transactionAdminRpcs } from '@milena/cluster-protocol';
import type { BrokerContext } from '@milena/kafka-apis';
import type { ServiceHost } from '@milena/platform';
import type { TransactionCoordinators } from '@milena/transaction-coordinator';
import { abortTransaction, listOpenTransactions, listProducers } from './admin-producers';
import { describeTransaction, listTransactions } from './admin-transactions';
import { bounded } from './broker-admin-service';
import { serveService } from './serve-service';

/** Registers `TransactionAdminService` on the inter-broker listener. Call it before the host starts listening. */
export function serveTransactionAdmin(
  host: ServiceHost,
  broker: BrokerContext,
  coordinators: TransactionCoordinators,
): void {
  serveService(host, transactionAdminRpcs, {
    listTransactions: (request) =>
      listTransactions(coordinators, bounded(request), {
        image: broker.image(),
        nowMs: broker.platform.clock.wallMs(),
      }),
    describeTransaction: ({ transactionalId }) => describeTransaction(coordinators, transactionalId),
    listProducers: (request) => listProducers(broker.replicaManager, bounded(request)),
    listOpenTransactions: (request) => listOpenTransactions(broker, bounded(request)),
    abortTransaction: ({ producer }) => abortTransaction(broker, producer),
  });
}
