import { create, toBinary } from '@bufbuild/protobuf';
import type { GatewayServer } from '@milena/gateway-server';
import { success } from '@milena/model';
import type { ServiceHost } from '@milena/platform';
import { decodeMessage, methodPath } from '@milena/rpc';
import { adminCaller } from './identify-callers';

/** Registers the admin API's methods on a gRPC server. The server must authenticate its callers. */
export function serveAdminGrpc(host: ServiceHost, methods: GatewayServer['methods']): void {
  for (const { method, handle: response } of methods) {
    host.unary(methodPath(method), async (bytes, call) => {
      const outcome = await response(decodeMessage(method.input, bytes), adminCaller(call));
      return outcome.ok ? success(toBinary(method.output, create(method.output, outcome.value))) : outcome;
    });
  }
}
