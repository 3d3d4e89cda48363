import { preview } from './record-data';

describe('preview', () => {
  it('escapes hidden characters as the CLI does, and retains lines and tabs', () => {
    expect(preview('a\x1b\u202e\u2028\r\n\tb')).toBe('a\\x1b\\u202e\\u2028\\x0d\n\tb');
  });

  it('cuts a text before it escapes, so that no escape is split', () => {
    expect(preview(`${'a'.repeat(199)}\x07b`)).toBe(`${'a'.repeat(199)}\\x07…`);
  });
});
