import { printable, printableLines, shellWord } from './untrusted-text';

describe('printable', () => {
  it('escapes control characters and characters that hide or reorder text', () => {
    expect(printable('a\x1b[2J\n\x9b\u202eé😀')).toBe('a\\x1b[2J\\x0a\\x9b\\u202eé😀');
  });

  it('retains the lines and tabs of a text that has them', () => {
    expect(printableLines('a\tb\r\nc\x07')).toBe('a\tb\\x0d\nc\\x07');
  });
});

describe('shellWord', () => {
  it.each([
    ['orders.eu-1', 'orders.eu-1'],
    ['retention.ms=1', 'retention.ms=1'],
    ['', "''"],
    ['old billing', "'old billing'"],
    ['team$(id)', "'team$(id)'"],
    ['=ls', "'=ls'"],
    ["it's", "'it'\\''s'"],
    ["a\\'; b", "'a'\\\\\\''; b'"],
    ['a\n\u202eb', "'a'$'\\x0a\\xe2\\x80\\xae''b'"],
    ['a\0', "'a'\\\\'x00'"],
  ])('writes %j as %s', (text, word) => {
    expect(shellWord(text)).toBe(word);
  });
});
