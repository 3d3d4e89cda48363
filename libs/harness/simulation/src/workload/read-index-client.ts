import { readIndexRpc } from '@milena/cluster-protocol';
import type { Endpoint, Offset } from '@milena/model';
import type { World } from '../world';

const CALL_TIMEOUT_MS = 1500;
/** How long a leader may take to confirm its leadership. */
const READ_TIMEOUT_MS = 1000;

/**
 * Requests read indexes from controllers and checks each: it must cover everything that any leader had committed when
 * the request was sent (Raft dissertation, section 6.4).
 */
export class ReadIndexClient {
  /** The host that last responded as leader. The client keeps using it until it reports that it is not the leader. */
  #trusted: string | undefined;

  constructor(
    private readonly world: World,
    /** Returns the highest high watermark that any leader has had. */
    private readonly committedEnd: () => number,
  ) {}

  /** The host of the last controller that responded as leader, unless it has since reported that it is not. */
  get trusted(): string | undefined {
    return this.#trusted;
  }

  /**
   * Requests the read index. Resolves to undefined if the controller is not the leader, times out or does not respond.
   */
  async requestReadIndex(endpoint: Endpoint): Promise<Offset | undefined> {
    const { world } = this;
    const end = this.committedEnd();
    const channel = world.outside.connect(endpoint, 'admin');
    const request = readIndexRpc.encodeRequest({ type: 'readIndex', timeoutMs: READ_TIMEOUT_MS });
    const response = await channel.unary(readIndexRpc.method, request, { timeoutMs: CALL_TIMEOUT_MS });
    channel.close();
    if (!response.ok) return undefined;
    const { error, readIndex } = readIndexRpc.decodeResponse(response.value);
    if (error === 'REQUEST_TIMED_OUT') world.mark('a leader could not confirm its leadership to a reader in time');
    if (error === 'NOT_LEADER_OR_FOLLOWER' && this.#trusted === endpoint.host) this.#trusted = undefined;
    if (readIndex === undefined) return undefined;
    this.#trusted = endpoint.host;
    if (readIndex < end)
      world.report('linearizability', `${endpoint.host} returned read index ${readIndex}, but ${end} was committed`);
    return readIndex;
  }
}
