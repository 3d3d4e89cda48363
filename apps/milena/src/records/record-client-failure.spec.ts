import { recordClientFailure } from './record-client-failure';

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
