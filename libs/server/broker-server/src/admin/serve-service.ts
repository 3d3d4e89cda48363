import type { Rpc } from '@milena/cluster-protocol';
import { success, type Result } from '@milena/model';
import type { ServiceHost } from '@milena/platform';

type Handler<R> =
  R extends Rpc<infer Request, infer Response>
    ? (request: Request) => Result<Response> | Promise<Result<Response>>
    : never;

/** Registers the unary RPCs of a service. The compiler requires a handler for each. */
export function serveService<Rpcs extends Readonly<Record<string, Rpc<unknown, unknown>>>>(
  host: ServiceHost,
  rpcs: Rpcs,
  handlers: { readonly [Name in keyof Rpcs]: Handler<Rpcs[Name]> },
): void {
  for (const [name, rpc] of Object.entries(rpcs)) {
    const handle = handlers[name] as Handler<typeof rpc>;
    host.unary(rpc.method, async (bytes) => {
      const response = await handle(rpc.decodeRequest(bytes));
      return response.ok ? success(rpc.encodeResponse(response.value)) : response;
    });
  }
}
