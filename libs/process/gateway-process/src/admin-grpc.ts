import { create, toBinary } from '@bufbuild/protobuf';
import { success } from '@milena/model';
import type { ServiceHost } from '@milena/platform';
import { decodeMessage, methodPath } from '@milena/rpc';
import type { ListenerMethod } from './listener-methods';

/** Offers the admin API over gRPC. */
export function serveAdminGrpc(host: ServiceHost, methods: readonly ListenerMethod[]): void {
  for (const { method, answer } of methods) {
    host.unary(methodPath(method), async (bytes, call) => {
      const outcome = await answer(decodeMessage(method.input, bytes), call);
      return outcome.ok ? success(toBinary(method.output, create(method.output, outcome.value))) : outcome;
    });
  }
}
