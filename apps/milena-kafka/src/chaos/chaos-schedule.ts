import { createHash } from 'node:crypto';

/** What chaos mode does to a request. */
export type ChaosFault =
  | 'lost response'
  | 'timeout after the write'
  | 'slow response'
  | 'leader move'
  | 'coordinator move'
  | 'rebalance'
  | 'restart';

const OF_COORDINATOR: readonly ChaosFault[] = ['lost response', 'coordinator move', 'slow response'];

/**
 * The faults of each API; one that is listed twice is twice as likely. Admin requests have none, because they are
 * mostly a test's own. Heartbeats and Metadata have none, because timers send them and a seed could not repeat that.
 */
const FAULTS: Readonly<Record<string, readonly ChaosFault[]>> = {
  Produce: ['lost response', 'lost response', 'timeout after the write', 'leader move', 'slow response', 'restart'],
  Fetch: ['rebalance', 'rebalance', 'rebalance', 'leader move', 'slow response', 'restart'],
  OffsetCommit: [...OF_COORDINATOR, 'rebalance', 'rebalance'],
  // No coordinator move: one that is only an error would retain the pending member id, which a real move forgets.
  JoinGroup: ['slow response'],
  SyncGroup: ['slow response'],
  InitProducerId: ['slow response'],
  AddPartitionsToTxn: OF_COORDINATOR,
  AddOffsetsToTxn: OF_COORDINATOR,
  TxnOffsetCommit: OF_COORDINATOR,
  EndTxn: OF_COORDINATOR,
};

/** The chance of a fault for the first requests of a stream, high enough to hit a test that sends only a few. */
const EARLY_CHANCE = 0.4;
/** After this many requests the chance falls, so that 10,000 requests get about 20 faults and a long test still ends. */
const EARLY_REQUESTS = 6;
/** Clients retry a few times by default. More faults in a row would be an outage, not a bad day. */
const IN_A_ROW_MAX = 2;

/** The place of a request in a test, which does not depend on time or on the other clients' requests. */
export interface RequestPlace {
  readonly api: string;
  /** Names the requests of one client for one topic or group, without the parts of names that differ from run to run. */
  readonly stream: string;
  /** Numbers the requests of the stream, from 1. */
  readonly ordinal: number;
}

/** Removes the counters, timestamps and UUIDs that client libraries and tests put into a client id. */
export function stableClientId(clientId: string): string {
  return clientId.replaceAll(/[\da-f]{8}-[\da-f-]{27}|[a-z]*\d[a-z\d]*/gi, '');
}

/** Whether chaos mode affects requests of this API. */
export function hasChaosFaults(api: string): boolean {
  return Object.hasOwn(FAULTS, api);
}

/** Three independent numbers from 0 to below 1. */
function drawsAt(seed: number, { api, stream, ordinal }: RequestPlace) {
  const bytes = createHash('sha256').update(`${seed} ${api} ${stream} ${ordinal}`).digest();
  const at = (index: number): number => bytes.readUInt32BE(4 * index) / 2 ** 32;
  return { whether: at(0), which: at(1), strength: at(2) };
}

function isDrawn(seed: number, place: RequestPlace): boolean {
  const chance = EARLY_CHANCE * Math.min(1, EARLY_REQUESTS / place.ordinal);
  return place.ordinal >= 1 && drawsAt(seed, place).whether < chance;
}

/** Returns the fault of a request with a strength from 0 to below 1, or undefined. A pure function of its arguments. */
export function chaosFaultAt(seed: number, place: RequestPlace): { fault: ChaosFault; strength: number } | undefined {
  const earlier = Array.from({ length: IN_A_ROW_MAX }, (_, back) => ({ ...place, ordinal: place.ordinal - 1 - back }));
  if (!isDrawn(seed, place) || earlier.every((each) => isDrawn(seed, each))) return undefined;
  const { which, strength } = drawsAt(seed, place);
  const faults = FAULTS[place.api] ?? [];
  const fault = faults[Math.floor(which * faults.length)];
  return fault && { fault, strength };
}
