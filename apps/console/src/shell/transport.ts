import { createClient, type Interceptor, type Transport } from '@connectrpc/connect';
import { createConnectTransport } from '@connectrpc/connect-web';
import { ReadConsistency } from '@milena/proto/admin/consistency';
import { UserService } from '@milena/proto/admin/user';
import { GatewayConnection } from '../api/gateway-connection';
import { untracedReads } from './untraced-reads';

/** Ends a call whose own connection is lost while the gateway responds on others. The gateway accepts no longer one. */
const CALL_TIMEOUT_MS = 60_000;

/** A stale read works without a quorum, and still reflects every write that went through this gateway. */
const readStale: Interceptor = (next) => (request) => {
  if (request.stream || !('readConsistency' in request.message)) return next(request);
  if (request.message.readConsistency !== ReadConsistency.UNSPECIFIED) return next(request);
  const message = { ...request.message, readConsistency: ReadConsistency.STALE };
  return next({ ...request, message });
};

/** Creates the transport to the gateway at `baseUrl`. Metadata reads are stale unless the request sets a consistency. */
export function createTransport(baseUrl: string): { transport: Transport; connection: GatewayConnection } {
  const options = { baseUrl, useBinaryFormat: true, defaultTimeoutMs: CALL_TIMEOUT_MS };
  const create = (...more: Interceptor[]) =>
    createConnectTransport({ ...options, interceptors: [untracedReads, readStale, ...more] });
  const unwatched = createClient(UserService, create());
  const connection = new GatewayConnection((timeoutMs) => unwatched.getCaller({ pageSize: 1 }, { timeoutMs }));
  return { transport: create(connection.interceptor), connection };
}
