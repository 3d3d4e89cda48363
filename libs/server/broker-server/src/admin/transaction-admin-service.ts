import {
  abortTransactionRpc,
  describeTransactionRpc,
  listOpenTransactionsRpc,
  listProducersRpc,
  listTransactionsRpc,
} from '@milena/cluster-protocol';
import type { BrokerContext } from '@milena/kafka-apis';
import type { ServiceHost } from '@milena/platform';
import type { TransactionCoordinators } from '@milena/transaction-coordinator';
import { abortTransaction, listOpenTransactions, listProducers } from './admin-producers';
import { describeTransaction, listTransactions } from './admin-transactions';
import { bounded, serve } from './broker-admin-service';

/** Registers `TransactionAdminService` on the inter-broker listener. Call it before the host starts listening. */
export function serveTransactionAdmin(
  host: ServiceHost,
  broker: BrokerContext,
  coordinators: TransactionCoordinators,
): void {
  serve(host, listTransactionsRpc, (request) =>
    listTransactions(coordinators, bounded(request), { image: broker.image(), nowMs: broker.platform.clock.wallMs() }),
  );
  serve(host, describeTransactionRpc, (transactionalId) => describeTransaction(coordinators, transactionalId));
  serve(host, listProducersRpc, (request) => listProducers(broker.replicaManager, bounded(request)));
  serve(host, listOpenTransactionsRpc, (request) => listOpenTransactions(broker, bounded(request)));
  serve(host, abortTransactionRpc, (producer) => abortTransaction(broker, producer));
}
