import { propertiesText, readProperties } from './properties-file';

describe('propertiesText', () => {
  it('writes properties that read back unchanged', () => {
    const texts = {
      'log.dirs': 'C:\\data # 1',
      listeners: 'PLAINTEXT://:9092,INTERNAL://:9094',
      'broker.rack': ' a=b',
    };
    const back = readProperties('f', propertiesText(texts));
    expect(Object.fromEntries(back.map(({ key, text }) => [key, text]))).toEqual(texts);
  });
});

describe('readProperties', () => {
  it.each([
    ['ssl.truststore.location=C:\\users\\ann\\ca.p12', 3],
    ['log.dirs=C:\\kafka\\temp', 3],
    ['password=a\\\n  b\\u12', 4],
  ])('rejects the backslash in %j with file and line, and without the value', (text, line) => {
    expect(() => readProperties('f', `# C:\\users\na=\\\\u\\u00fc\n${text}`)).toThrow(
      new RegExp(`^f:${line}: a backslash begins an escape sequence; [^:]*$`),
    );
  });

  it.each([
    ['C:\\\\users', 'C:\\users'],
    ['C:/users', 'C:/users'],
    ['gr\\u00fcn', 'grün'],
  ])('reads %s', (escaped, text) => expect(readProperties('f', `a=${escaped}`)).toMatchObject([{ text }]));
});
