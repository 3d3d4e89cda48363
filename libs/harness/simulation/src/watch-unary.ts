import type { ServiceHost } from '@milena/platform';

/** Callbacks that observe the calls of one RPC method. */
export interface UnaryWatch {
  /** Called for every request, before it is handled. */
  onRequest?(request: Uint8Array): void;
  /** Called for every successful response, with its request. */
  onResponse(request: Uint8Array, response: Uint8Array): void;
}

/** Wraps a service host so that `watch` observes the calls of `method`. */
export function watchUnary(host: ServiceHost, method: string, watch: UnaryWatch): ServiceHost {
  return {
    stream: (each, accept) => host.stream(each, accept),
    unary: (each, handler) => {
      if (each !== method) return host.unary(each, handler);
      host.unary(each, async (bytes, context) => {
        watch.onRequest?.(bytes);
        const outcome = await handler(bytes, context);
        if (outcome.ok) watch.onResponse(bytes, outcome.value);
        return outcome;
      });
    },
  };
}
