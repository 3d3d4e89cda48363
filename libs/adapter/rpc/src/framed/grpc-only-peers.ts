import { endpointText, type Endpoint } from '@milena/model';

/** How long a peer is remembered as gRPC-only. After that, framing is tried again: the proxy may be gone. */
const REMEMBERED_MS = 600_000;
const PEERS_MAX = 1_024;

/**
 * The peers that responded to a framed stream with HTTP/2. All channels of a connector share this set, because callers
 * replace failed channels.
 */
export class GrpcOnlyPeers {
  readonly #untilMs = new Map<string, number>();

  has(peer: Endpoint): boolean {
    return performance.now() < (this.#untilMs.get(endpointText(peer)) ?? 0);
  }

  add(peer: Endpoint): void {
    if (this.#untilMs.size >= PEERS_MAX) this.#untilMs.clear();
    this.#untilMs.set(endpointText(peer), performance.now() + REMEMBERED_MS);
  }
}
