import { MalformedInput } from '@milena/bytes';
import { type Offset, unreachable, ZERO_UUID } from '@milena/model';
import type { Clock, TraceContext } from '@milena/platform';
import { type ControlRecord, type RaftBatch, type RaftBatches, type Voter, VoterSet } from '@milena/raft';
import {
  batchesOf,
  type BatchView,
  type ControlRecord as StoredControlRecord,
  decodeControlRecord,
  decodeRecords,
  encodeControlBatch,
  type UnknownControlRecord,
  verifyCrc,
  type VoterEntry,
} from '@milena/record-batch';
import { traceHeader } from './trace-header';

/** Listener name under which voters are reached, and written when a voter set is stored. */
const CONTROLLER_LISTENER = 'CONTROLLER';

/**
 * Creates the Raft state machine's batch codec, for Kafka's record batch format and control records. `electionTrace`
 * returns the trace that a LeaderChange record refers to.
 */
export function createMetadataRaftBatches(clock: Clock, electionTrace?: () => TraceContext | undefined): RaftBatches {
  return {
    *read(records) {
      for (const view of batchesOf(asBuffer(records))) yield raftBatch(view);
    },
    encodeControl: ({ baseOffset, epoch, records }) => {
      const trace = records[0]?.type === 'leaderChange' ? electionTrace?.() : undefined;
      return encodeControlBatch(
        { baseOffset, partitionLeaderEpoch: epoch, timestamp: clock.wallMs(), records: records.flatMap(toStored) },
        trace && [traceHeader(trace.traceparent)],
      );
    },
  };
}

/** Converts a Voter to its entry in a voters record. */
export function voterEntry({ key, endpoint, kraftVersions }: Voter): VoterEntry {
  return {
    voterId: key.id,
    directoryId: key.directoryId ?? ZERO_UUID,
    endpoints: [{ name: CONTROLLER_LISTENER, ...endpoint }],
    kraftVersionMin: kraftVersions.min,
    kraftVersionMax: kraftVersions.max,
  };
}

/**
 * Converts the entries of a voters record to a VoterSet. Throws MalformedInput for a duplicate id or a missing
 * listener.
 */
export function voterSet(entries: readonly VoterEntry[]): VoterSet {
  if (new Set(entries.map((entry) => entry.voterId)).size !== entries.length) {
    throw new MalformedInput('the voters record has a duplicate voter id');
  }
  return VoterSet.of(entries.map(voter));
}

function voter(entry: VoterEntry): Voter {
  const listener = entry.endpoints.find(({ name }) => name === CONTROLLER_LISTENER) ?? entry.endpoints[0];
  if (listener === undefined) throw new MalformedInput(`voter ${entry.voterId} has no listener`);
  const { directoryId } = entry;
  return {
    key: { id: entry.voterId, ...(directoryId === ZERO_UUID ? {} : { directoryId }) },
    endpoint: { host: listener.host, port: listener.port },
    kraftVersions: { min: entry.kraftVersionMin, max: entry.kraftVersionMax },
  };
}

function raftBatch({ header, bytes }: BatchView): RaftBatch {
  return {
    bytes,
    baseOffset: header.baseOffset,
    lastOffset: header.lastOffset,
    epoch: header.partitionLeaderEpoch,
    isIntact: () => verifyCrc(bytes),
    controlRecords: () => (header.isControl ? controlRecords(bytes) : []),
  };
}

function controlRecords(bytes: Buffer): readonly { readonly offset: Offset; readonly record: ControlRecord }[] {
  return decodeRecords(bytes).map((record) => ({
    offset: record.offset,
    record: fromStored(decodeControlRecord(record)),
  }));
}

function toStored(record: ControlRecord): readonly StoredControlRecord[] {
  switch (record.type) {
    case 'leaderChange':
      return [{ ...record, type: 'leader-change' }];
    case 'kraftVersion':
      return [{ type: 'kraft-version', kraftVersion: record.version }];
    case 'voters':
      return [{ type: 'voters', voters: record.voters.voters.map(voterEntry) }];
    case 'other':
      return [];
    default:
      return unreachable(record);
  }
}

function fromStored(record: StoredControlRecord | UnknownControlRecord): ControlRecord {
  switch (record.type) {
    case 'leader-change':
      return { ...record, type: 'leaderChange' };
    case 'kraft-version':
      return { type: 'kraftVersion', version: record.kraftVersion };
    case 'voters':
      return { type: 'voters', voters: voterSet(record.voters) };
    case 'snapshot-header':
    case 'snapshot-footer':
    case 'quorum-recovery':
    case 'unknown':
      return { type: 'other' };
    default:
      return unreachable(record);
  }
}

function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
