import {
  deleteShareStateRpc,
  initializeShareStateRpc,
  readShareStateRpc,
  writeShareStateRpc,
} from '@milena/cluster-protocol';
import { success } from '@milena/model';
import type { ServiceHost } from '@milena/platform';
import type { Persister } from './persister';

/** Serves other brokers: `ShareStateService` on the peer listener. Call before the host starts to listen. */
export function serveShareStates(host: ServiceHost, states: Persister): void {
  host.unary(initializeShareStateRpc.method, async (bytes) => {
    const error = await states.initialize(initializeShareStateRpc.decodeRequest(bytes));
    return success(initializeShareStateRpc.encodeResponse(error));
  });
  host.unary(readShareStateRpc.method, async (bytes) => {
    const state = await states.read(readShareStateRpc.decodeRequest(bytes));
    return success(readShareStateRpc.encodeResponse(state));
  });
  host.unary(writeShareStateRpc.method, async (bytes) => {
    const error = await states.write(writeShareStateRpc.decodeRequest(bytes));
    return success(writeShareStateRpc.encodeResponse(error));
  });
  host.unary(deleteShareStateRpc.method, async (bytes) => {
    const error = await states.delete(deleteShareStateRpc.decodeRequest(bytes));
    return success(deleteShareStateRpc.encodeResponse(error));
  });
}
