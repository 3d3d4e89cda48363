import type { Operation } from './operation';

/** ZooKeeper's abbreviations for `lop` (FinalRequestProcessor). It does not count `auth` and `sasl`. */
const ABBREVIATIONS: Readonly<Record<Operation | 'createSession', string | undefined>> = {
  createSession: 'SESS',
  create: 'CREA',
  create2: 'CREA',
  createContainer: 'CREA',
  createTtl: 'CREA',
  delete: 'DELE',
  exists: 'EXIS',
  getData: 'GETD',
  setData: 'SETD',
  getAcl: 'GETA',
  setAcl: 'SETA',
  raiseSequence: 'RSEQ',
  getChildren: 'GETC',
  getChildren2: 'GETC',
  sync: 'SYNC',
  ping: 'PING',
  check: 'CHEC',
  multi: 'MULT',
  multiRead: 'MLTR',
  reconfig: 'RECO',
  checkWatches: 'CHKW',
  removeWatches: 'REMW',
  setWatches: 'SETW',
  setWatches2: 'STW2',
  addWatch: 'ADDW',
  getEphemerals: 'GETE',
  getAllChildrenNumber: 'GETACN',
  whoAmI: 'HOMI',
  closeSession: 'CLOS',
  auth: undefined,
  sasl: undefined,
};

/** A response that was sent. Times are on the monotonic clock. */
export interface SentResponse {
  readonly operation: Operation | 'createSession';
  readonly xid: number;
  readonly zxid: number;
  readonly receivedMs: number;
  readonly sentMs: number;
}

/** The response statistics of one connection, as `cons` prints them. */
export class ConnectionStatistics {
  #last: SentResponse | undefined;
  #lastXid = 0;
  #count = 0;
  #minMs = Infinity;
  #maxMs = 0;
  #totalMs = 0;

  /** `establishedMs` is when the connection was accepted, in ms since the Unix epoch. */
  constructor(private readonly establishedMs: number) {}

  record(response: SentResponse): void {
    if (ABBREVIATIONS[response.operation] === undefined) return;
    const latencyMs = response.sentMs - response.receivedMs;
    this.#last = response;
    // Pings and setWatches have negative xids, which are not the client's request counter.
    if (response.xid >= 0) this.#lastXid = response.xid;
    this.#count += 1;
    this.#totalMs += latencyMs;
    this.#minMs = Math.min(this.#minMs, latencyMs);
    this.#maxMs = Math.max(this.#maxMs, latencyMs);
  }

  /**
   * Formats the `cons` fields after `sid` in ZooKeeper's order; empty before the first response. `lresp` is monotonic
   * time, as in ZooKeeper.
   */
  text(sessionTimeoutMs: number): string {
    if (this.#last === undefined) return '';
    const { operation, zxid, receivedMs, sentMs } = this.#last;
    return [
      `,lop=${ABBREVIATIONS[operation]},est=${Math.floor(this.establishedMs)},to=${sessionTimeoutMs}`,
      `,lcxid=0x${this.#lastXid.toString(16)},lzxid=0x${zxid.toString(16)},lresp=${Math.floor(sentMs)}`,
      `,llat=${Math.floor(sentMs - receivedMs)},minlat=${Math.floor(this.#minMs)}`,
      `,avglat=${Math.floor(this.#totalMs / this.#count)},maxlat=${Math.floor(this.#maxMs)}`,
    ].join('');
  }
}
