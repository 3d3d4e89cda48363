import { prettyLine } from './pretty-line';

describe('prettyLine', () => {
  it('prints the fields after the message', () => {
    const line = JSON.stringify({
      level: 'info',
      time: '2026-11-22T01:02:03.004Z',
      service: 'broker',
      node_id: 1,
      msg: 'became leader',
      epoch: 3,
      topic: 'two words',
      isr: [1, 2],
    });
    expect(prettyLine(line, false)).toBe(
      '01:02:03.004 info  broker-1 became leader epoch=3 topic="two words" isr=[1,2]\n',
    );
  });

  it("escapes a client's control characters", () => {
    const facts = { msg: 'a\nb', group: '\x1b[2J', ids: ['\x9b2J'] };
    const line = JSON.stringify({ level: 'warn', time: '2026-11-22T01:02:03.004Z', service: 'broker', ...facts });
    expect(prettyLine(line, false)).toBe('01:02:03.004 warn  broker a\\x0ab group=\\x1b[2J ids=["\\x9b2J"]\n');
  });
});
