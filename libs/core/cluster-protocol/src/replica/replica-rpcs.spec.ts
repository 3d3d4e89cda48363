import { create, fromBinary, isFieldSet, toBinary, type DescMessage, type Message } from '@bufbuild/protobuf';
import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { MalformedInput } from '@milena/bytes';
import { type ErrorName, type Offset, producerId, uuidFromBytes, ZERO_OFFSET } from '@milena/model';
import { FetchRequestSchema, FetchResponseSchema as ReplicaFetchResponseSchema } from '@milena/proto/replica/replica';
import type { ReplicaFetchResponse } from '@milena/replication';
import fc from 'fast-check';
import { offsetForLeaderEpochRpc } from './offset-for-leader-epoch-rpc';
import { replicaFetchRpc } from './replica-fetch-rpc';

const SEED = 20261122;
const natural = fc.nat(0x7fffffff);
const offset = fc.nat(Number.MAX_SAFE_INTEGER).map((value) => value as Offset);
const orNone = (values: fc.Arbitrary<number>) => fc.oneof(values, fc.constant(-1));
// Use few topics, so that consecutive partitions share a topic and a topic can recur later in the list.
const topicId = fc.integer({ min: 0, max: 3 }).map((id) => uuidFromBytes(Buffer.alloc(16, id)));
const error = fc.constantFrom<ErrorName>('NONE', 'FENCED_LEADER_EPOCH', 'OFFSET_OUT_OF_RANGE');
const requester = { clusterId: topicId, replicaId: natural, brokerEpoch: offset };

const fetchRequest = fc.record({
  ...requester,
  maxWaitMs: natural,
  isIncremental: fc.boolean(),
  minBytes: natural,
  maxBytes: natural,
  partitions: fc.array(
    fc.record({
      topicId,
      partition: natural,
      fetchOffset: offset,
      currentLeaderEpoch: orNone(natural),
      lastFetchedEpoch: orNone(natural),
      logStartOffset: offset,
      cleanOffset: offset,
      maxBytes: natural,
    }),
  ),
});
const result = fc.record(
  {
    topicId,
    partition: natural,
    error,
    highWatermark: orNone(offset),
    logStartOffset: orNone(offset),
    logEndOffset: orNone(offset),
    minCleanOffset: offset,
    purgeOffset: offset,
    firstNewProducerId: natural.map(producerId),
    divergingEpoch: fc.record({ epoch: orNone(natural), endOffset: orNone(offset) }),
    records: fc.uint8Array({ maxLength: 300 }).map((bytes) => Buffer.from(bytes)),
    currentLeader: fc.record({ leaderId: orNone(natural), leaderEpoch: orNone(natural) }),
  },
  {
    requiredKeys: [
      'topicId',
      'partition',
      'error',
      'highWatermark',
      'logStartOffset',
      'logEndOffset',
      'minCleanOffset',
      'purgeOffset',
      'records',
    ],
  },
);
const fetchResponse: fc.Arbitrary<ReplicaFetchResponse> = fc.record({
  error,
  errorMessage: fc.string(),
  keepsPositions: fc.boolean(),
  partitions: fc.array(result) as fc.Arbitrary<ReplicaFetchResponse['partitions']>,
});
const epochRequest = fc.record({
  ...requester,
  queries: fc.array(
    fc.record({ topicId, partition: natural, currentLeaderEpoch: orNone(natural), leaderEpoch: natural }),
  ),
});
const epochResponse = fc.record({
  responses: fc.array(
    fc.record({ topicId, partition: natural, error, leaderEpoch: orNone(natural), endOffset: orNone(offset) }),
  ),
});

/** The names of the fields that are not set in `message`, or in the first element of a nested message. */
function unsetFields(schema: DescMessage, message: Message): string[] {
  return schema.fields.flatMap((field) => {
    if (!isFieldSet(message, field)) return [`${schema.name}.${field.name}`];
    const [nested] = [(message as unknown as Record<string, Message>)[field.localName]].flat();
    return field.message === undefined ? [] : unsetFields(field.message, nested!);
  });
}

describe('the hand-written codec of replica fetches', () => {
  const id = uuidFromBytes(Buffer.alloc(16, 1));
  const at = (value: number) => value as Offset;

  it('agrees with the generated codec on every field of a request', () => {
    const common = { clusterId: id, replicaId: 1, maxWaitMs: 3, minBytes: 4, maxBytes: 5, clientTraceparents: ['a'] };
    const limits = { currentLeaderEpoch: 8, lastFetchedEpoch: -1, maxBytes: 12 };
    const request = {
      ...common,
      brokerEpoch: at(2),
      isIncremental: true,
      stalledReplicas: [{ topicId: id, partition: 13 }],
      partitions: [
        {
          ...limits,
          topicId: id,
          partition: 6,
          fetchOffset: at(2 ** 40),
          logStartOffset: at(10),
          cleanOffset: at(11),
          localLogStartOffset: at(12),
        },
      ],
    };
    const message = create(FetchRequestSchema, {
      ...common,
      brokerEpoch: 2n,
      incremental: true,
      stalledReplicas: [{ topicId: id, index: 13 }],
      topics: [
        {
          topicId: id,
          partitions: [
            {
              ...limits,
              index: 6,
              fetchOffset: 2n ** 40n,
              logStartOffset: 10n,
              cleanOffset: 11n,
              localLogStartOffset: 12n,
            },
          ],
        },
      ],
    });
    expect(unsetFields(FetchRequestSchema, message)).toEqual([]);
    expect(fromBinary(FetchRequestSchema, replicaFetchRpc.encodeRequest(request))).toEqual(message);
    expect(replicaFetchRpc.decodeRequest(toBinary(FetchRequestSchema, message))).toEqual(request);
  });

  it('agrees with the generated codec on every field of a response', () => {
    const records = Buffer.from('abc');
    const currentLeader = { leaderId: 10, leaderEpoch: 11 };
    const traced = { traceparent: 'a', topicId: id, parkedMs: 1.5, startMs: 2.5 };
    const response: ReplicaFetchResponse = {
      error: 'UNKNOWN_SERVER_ERROR',
      errorMessage: 'é',
      keepsPositions: true,
      partitions: [
        {
          topicId: id,
          partition: 2,
          error: 'OFFSET_OUT_OF_RANGE',
          highWatermark: 2 ** 40,
          logStartOffset: -1,
          logEndOffset: 4,
          minCleanOffset: at(5),
          purgeOffset: at(6),
          firstNewProducerId: producerId(7),
          divergingEpoch: { epoch: 8, endOffset: 9 },
          currentLeader,
          records,
        },
      ],
      tracedBatches: [{ ...traced, partition: 12, baseOffset: 13 }],
    };
    const partitions = [
      {
        index: 2,
        errorCode: 1,
        highWatermark: 2n ** 40n,
        logStartOffset: -1n,
        logEndOffset: 4n,
        minCleanOffset: 5n,
        purgeOffset: 6n,
        firstNewProducerId: 7n,
        divergingEpoch: { epoch: 8, endOffset: 9n },
        currentLeader,
        recordsLength: 3,
      },
    ];
    const message = create(ReplicaFetchResponseSchema, {
      errorCode: -1,
      errorMessage: 'é',
      keepsPositions: true,
      topics: [{ topicId: id, partitions }],
      records,
      tracedBatches: [{ ...traced, index: 12, baseOffset: 13n }],
    });
    expect(unsetFields(ReplicaFetchResponseSchema, message)).toEqual([]);
    expect(fromBinary(ReplicaFetchResponseSchema, replicaFetchRpc.encodeResponse(response))).toEqual(message);
    expect(replicaFetchRpc.decodeResponse(toBinary(ReplicaFetchResponseSchema, message))).toEqual(response);
  });

  it('exchanges any message with a broker that uses the generated codec', () => {
    const relayed = (schema: DescMessage, bytes: Uint8Array) => toBinary(schema, fromBinary(schema, bytes));
    fc.assert(
      fc.property(fetchRequest, fetchResponse, (request, response) => {
        const { encodeRequest, decodeRequest, encodeResponse, decodeResponse } = replicaFetchRpc;
        expect(decodeRequest(relayed(FetchRequestSchema, encodeRequest(request)))).toEqual(request);
        expect(decodeResponse(relayed(ReplicaFetchResponseSchema, encodeResponse(response)))).toEqual(response);
      }),
      { seed: SEED, numRuns: 100 },
    );
  });

  it('encodes a topic whose length needs all four bytes', () => {
    const [request] = fc.sample(
      fetchRequest.filter(({ partitions }) => partitions.length > 0),
      { seed: SEED, numRuns: 1 },
    );
    const partitions = Array.from({ length: 100_000 }, () => request!.partitions[0]!);
    const bytes = replicaFetchRpc.encodeRequest({ ...request!, partitions });
    expect(bytes.length).toBeGreaterThan(2 ** 21);
    expect(replicaFetchRpc.decodeRequest(bytes).partitions).toHaveLength(100_000);
  });

  it('skips the fields of a newer version', () => {
    const newer = new BinaryWriter().tag(20, WireType.Varint).int64(-1).tag(21, WireType.Bit64).double(1);
    newer
      .tag(22, WireType.LengthDelimited)
      .string('x')
      .tag(23, WireType.Bit32)
      .float(1)
      .tag(2, WireType.Varint)
      .int32(7);
    expect(replicaFetchRpc.decodeRequest(newer.finish()).replicaId).toBe(7);
  });

  it.each([{ index: -1 }, { fetchOffset: -1n }, { fetchOffset: 2n ** 53n }, { currentLeaderEpoch: -2 }])(
    'rejects the fetch position %p',
    (position) => {
      const message = create(FetchRequestSchema, { topics: [{ topicId: id, partitions: [position] }] });
      expect(() => replicaFetchRpc.decodeRequest(toBinary(FetchRequestSchema, message))).toThrow(MalformedInput);
    },
  );
});

describe('replica RPCs', () => {
  it('round-trip every fetch request and response', () => {
    fc.assert(
      fc.property(fetchRequest, fetchResponse, (request, response) => {
        expect(replicaFetchRpc.decodeRequest(replicaFetchRpc.encodeRequest(request))).toEqual(request);
        expect(replicaFetchRpc.decodeResponse(replicaFetchRpc.encodeResponse(response))).toEqual(response);
        const parts = replicaFetchRpc.encodeResponseParts(response) as readonly Uint8Array[];
        expect(replicaFetchRpc.decodeResponse(Buffer.concat(parts))).toEqual(response);
      }),
      { seed: SEED, numRuns: 100 },
    );
  });

  it('round-trip every OffsetForLeaderEpoch request and response', () => {
    fc.assert(
      fc.property(epochRequest, epochResponse, (request, response) => {
        expect(offsetForLeaderEpochRpc.decodeRequest(offsetForLeaderEpochRpc.encodeRequest(request))).toEqual(request);
        expect(offsetForLeaderEpochRpc.decodeResponse(offsetForLeaderEpochRpc.encodeResponse(response))).toEqual(
          response,
        );
      }),
      { seed: SEED, numRuns: 100 },
    );
  });

  it('write a fetch response that the generated decoder reads, and read what the generated encoder writes', () => {
    const response: ReplicaFetchResponse = {
      error: 'NONE',
      errorMessage: '',
      keepsPositions: true,
      partitions: [100, 40_000].map((size, partition) => ({
        topicId: uuidFromBytes(Buffer.alloc(16, 1)),
        partition,
        error: 'NONE',
        highWatermark: 5,
        logStartOffset: 0,
        logEndOffset: 9,
        minCleanOffset: ZERO_OFFSET,
        purgeOffset: ZERO_OFFSET,
        records: Buffer.alloc(size, partition + 1),
      })),
    };
    const message = fromBinary(ReplicaFetchResponseSchema, replicaFetchRpc.encodeResponse(response));
    expect(message.records.length).toBe(40_100);
    expect(message.topics[0]?.partitions.map(({ recordsLength }) => recordsLength)).toEqual([100, 40_000]);
    expect(replicaFetchRpc.decodeResponse(toBinary(ReplicaFetchResponseSchema, message))).toEqual(response);
  });

  it('reject a response with fewer or more record bytes than its partitions declare', () => {
    const topics = [{ topicId: uuidFromBytes(Buffer.alloc(16, 1)), partitions: [{ recordsLength: 5 }] }];
    for (const size of [4, 6]) {
      const message = create(ReplicaFetchResponseSchema, { topics, records: new Uint8Array(size) });
      const bytes = toBinary(ReplicaFetchResponseSchema, message);
      expect(() => replicaFetchRpc.decodeResponse(bytes)).toThrow(MalformedInput);
    }
  });

  it('throw only MalformedInput for truncated or arbitrary bytes', () => {
    const decodesOrRejects = (decode: () => unknown): void => {
      try {
        decode();
      } catch (thrown) {
        expect(thrown).toBeInstanceOf(MalformedInput);
      }
    };
    fc.assert(
      fc.property(
        fetchRequest,
        fetchResponse,
        fc.uint8Array({ maxLength: 60 }),
        fc.nat(400),
        (sent, reported, noise, cut) => {
          const request = replicaFetchRpc.encodeRequest(sent);
          const response = replicaFetchRpc.encodeResponse(reported);
          decodesOrRejects(() => replicaFetchRpc.decodeRequest(request.subarray(0, cut % request.length)));
          decodesOrRejects(() => replicaFetchRpc.decodeResponse(response.subarray(0, cut % (response.length + 1))));
          for (const rpc of [replicaFetchRpc, offsetForLeaderEpochRpc]) {
            decodesOrRejects(() => rpc.decodeRequest(noise));
            decodesOrRejects(() => rpc.decodeResponse(noise));
          }
        },
      ),
      { seed: SEED, numRuns: 100 },
    );
  });
});
