import { addPartitionsRpc, writeMarkersRpc } from '@milena/cluster-protocol';
import { success } from '@milena/model';
import type { ServiceHost } from '@milena/platform';
import type { TransactionCoordinators } from './transaction-coordinators';

/** Commit timeout for the markers of one request: slightly less than the requesting broker waits. */
const TIMEOUT_MS = 2_500;

/** Serves other brokers: `TransactionService` on the peer listener. Call before the host starts to listen. */
export function serveTransactions(host: ServiceHost, transactions: TransactionCoordinators): void {
  host.unary(addPartitionsRpc.method, async (bytes) => {
    const error = await transactions.addPartitions(addPartitionsRpc.decodeRequest(bytes));
    return success(addPartitionsRpc.encodeResponse(error));
  });
  host.unary(writeMarkersRpc.method, async (bytes) => {
    const errors = await transactions.writeEnds(writeMarkersRpc.decodeRequest(bytes), TIMEOUT_MS);
    return success(writeMarkersRpc.encodeResponse(errors));
  });
}
