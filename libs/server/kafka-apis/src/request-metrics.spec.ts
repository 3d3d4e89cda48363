import { errorCode } from '@milena/model';
import { noMeter, type Meter } from '@milena/platform';
import { RequestMetrics } from './request-metrics';

function errorsOf(response: object): Record<string, number> {
  const counts: Record<string, number> = {};
  const meter: Meter = {
    ...noMeter,
    counter: (_name, _help, { error = '' } = {}) => ({
      add: (amount) => void (counts[error] = (counts[error] ?? 0) + amount),
    }),
  };
  new RequestMetrics(meter, 'Fetch').recordErrors(response);
  return counts;
}

describe('the error metric of an API', () => {
  it('counts the top-level code and the code of every partition', () => {
    const moved = { partitionIndex: 3, errorCode: errorCode('NOT_LEADER_OR_FOLLOWER'), replicas: [1, 2] };
    const responses = [{ partitions: [] }, { partitions: [moved, { errorCode: 0 }, moved] }];
    expect(errorsOf({ errorCode: 0, throttleTimeMs: 7, responses })).toEqual({ NONE: 2, NOT_LEADER_OR_FOLLOWER: 2 });
  });

  it('counts the codes that AddPartitionsToTxn and ShareFetch name differently', () => {
    const results = [{ partitionErrorCode: -1 }, { acknowledgeErrorCode: errorCode('INVALID_RECORD_STATE') }];
    expect(errorsOf({ results })).toEqual({ UNKNOWN_SERVER_ERROR: 1, INVALID_RECORD_STATE: 1 });
  });

  it('does not iterate over the bytes of a buffer', () => {
    const records = Object.assign(Buffer.alloc(1), { errorCode: 1 });
    expect(errorsOf({ records, parts: [records] })).toEqual({});
  });
});
