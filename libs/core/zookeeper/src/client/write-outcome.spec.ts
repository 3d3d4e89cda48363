import { encodeReply, type StepResult } from '../protocol/reply';
import { readWriteOutcome } from './write-outcome';

const outcomeOfMulti = (...results: readonly StepResult[]) =>
  readWriteOutcome('multi', encodeReply({ xid: 1, zxid: 9 }, { kind: 'results', results }));

it('reads the error of a multi from its failed step', () => {
  const failed = (['none', 'BadVersion', 'RuntimeInconsistency'] as const).map((error) => ({
    step: 'error' as const,
    error,
  }));
  expect(outcomeOfMulti(...failed)).toEqual({ zxid: 9, error: 'BadVersion' });
  expect(outcomeOfMulti({ step: 'delete' })).toEqual({ zxid: 9, error: undefined });
  expect(outcomeOfMulti()).toEqual({ zxid: 9, error: undefined });
});
