import { decideOffset } from './offset-decision';

const decide = (text: string, committed?: number, partition = '0') =>
  decideOffset({ topic: 'orders', partition, text }, { committed, logStart: 10, logEnd: 20 });

describe('decideOffset', () => {
  it.each(['10', '20', '15\n'])('commits %j, which is within the log', (text) => {
    expect(decide(text, 9)).toEqual({ action: 'commit', offset: Number(text) });
  });

  it.each(['3', '15'])('does not move a committed offset back to %s', (text) => {
    expect(decide(text, 15)).toEqual({ action: 'keep', offset: 15 });
  });

  it.each(['', '-1', '1e1', '0x10', '9', '21', '9223372036854775807'])('skips %j', (text) => {
    expect(decide(text).action).toBe('skip');
  });

  it.each(['00', '-1', 'x'])('skips the partition %j', (partition) => {
    expect(decide('15', undefined, partition).action).toBe('skip');
  });
});
