/** Per-connection limits and timeouts of a ZooKeeper listener. */
export interface ListenerLimits {
  /** Maximum packet size (`jute.maxbuffer`). A larger packet closes the connection before any of it is buffered. */
  readonly packetBytesMax: number;
  /** Time within which a new connection must send its first four bytes. */
  readonly firstBytesTimeoutMs: number;
  /** Time within which a partial packet must be completed, unless it arrives at 1 KiB/s or faster. */
  readonly packetTimeoutMs: number;
  /** Number of unsent bytes above which the server stops reading from the client. */
  readonly backlogBytesMax: number;
  /** Number of unsent bytes above which the client is disconnected. Watch events accumulate without any request. */
  readonly unsentBytesMax: number;
  /** Time within which a client must drain a backlog above `backlogBytesMax`, or be disconnected. */
  readonly stallTimeoutMs: number;
  /** Time allowed for a graceful close before the socket is destroyed. */
  readonly lingerMs: number;
}

/** Default limits of a ZooKeeper listener. */
export const DEFAULT_LISTENER_LIMITS: ListenerLimits = {
  packetBytesMax: 0xfffff,
  firstBytesTimeoutMs: 10_000,
  packetTimeoutMs: 30_000,
  backlogBytesMax: 4 * 1024 * 1024,
  unsentBytesMax: 64 * 1024 * 1024,
  stallTimeoutMs: 30_000,
  lingerMs: 2_000,
};
