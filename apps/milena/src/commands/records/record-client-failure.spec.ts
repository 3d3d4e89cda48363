import { isTransientClientError, recordClientFailure } from './record-client-failure';

describe('errors of the record client', () => {
  it('are reported as the nested Kafka error', () => {
    const protocolError = Object.assign(new Error('too large'), { apiId: 'MESSAGE_TOO_LARGE' });
    const thrown = new AggregateError([new Error('first try', { cause: protocolError })], 'produce failed 3 times.');
    const { exitCode, message } = recordClientFailure('topic a', thrown);
    expect([exitCode, message]).toEqual([1, expect.stringContaining('topic a: MESSAGE_TOO_LARGE: ')]);
  });

  it('get their own exit codes for an unknown topic and a timeout', () => {
    expect(recordClientFailure('topic a', new Error('Unknown topic a.'))).toMatchObject({ exitCode: 3 });
    expect(recordClientFailure('topic a', new Error('Request timed out'))).toMatchObject({ exitCode: 124 });
  });

  it('are otherwise reported with the innermost message', () => {
    const thrown = new AggregateError([new Error('connect ECONNREFUSED 127.0.0.1:1')], 'metadata failed 4 times.');
    const { exitCode, message } = recordClientFailure('topic a', thrown);
    expect(exitCode).toBe(1);
    expect(message).toMatch(/^topic a: connect ECONNREFUSED 127.0.0.1:1; check --bootstrap-server/);
  });
});

describe('a transient error of the record client', () => {
  const kafkaError = (apiId: string) => Object.assign(new Error(apiId), { apiId });
  const connectionError = Object.assign(new Error('Connection closed'), { code: 'PLT_KFK_NETWORK' });

  it.each([
    ['is a failed connection', [connectionError], true],
    ['is a retriable Kafka error', [kafkaError('INVALID_FETCH_SESSION_EPOCH')], true],
    ['is a lost group membership', [kafkaError('UNKNOWN_MEMBER_ID')], true],
    ['is a leader that is missing from the metadata', [new Error('Cannot find broker with node id 2')], true],
    ['is not a denial after a failed connection', [connectionError, kafkaError('TOPIC_AUTHORIZATION_FAILED')], false],
    ['is not a deleted topic', [new Error('Unknown topic a.')], false],
  ])('%s', (_name, attempts, expected) => {
    expect(isTransientClientError(new AggregateError(attempts, 'fetch failed.'))).toBe(expected);
  });
});
