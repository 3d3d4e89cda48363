import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { peerCertificate } from './peer-certificate';

const JAVA_SUBJECTS = readFileSync(join(__dirname, '../testdata/java-subjects.txt'), 'utf8')
  .split('\n')
  .filter((line) => /^\w/.test(line))
  .map((line) => [JSON.parse(line.slice(line.indexOf(' '))) as string, line.slice(0, line.indexOf(' '))]);

const sequence = (hex: string) => {
  const length = (hex.length / 2).toString(16);
  return `30${hex.length < 256 ? '' : hex.length < 512 ? '81' : '820'}${length.padStart(2, '0')}${hex}`;
};

/** The subject of an unsigned certificate whose name has this DER. */
function subjectOf(nameHex: string, versionHex = 'a003020102') {
  const ed25519 = '300506032b6570';
  const time = `170d${Buffer.from('260101000000Z').toString('hex')}`;
  const publicKey = sequence(`${ed25519}032100${'01'.repeat(32)}`);
  const signed = sequence(`${versionHex}020101${ed25519}3000${sequence(time + time)}${nameHex}${publicKey}`);
  return peerCertificate(new X509Certificate(Buffer.from(sequence(`${signed}${ed25519}030100`), 'hex'))).subject;
}

describe('the subject of a peer certificate', () => {
  it.each(JAVA_SUBJECTS)('is %j, as in Java', (expected, nameHex) => {
    expect(subjectOf(nameHex)).toBe(expected);
  });

  it('is found in an X.509 v1 certificate, which has no version field', () => {
    expect(subjectOf('300c310a300806035504030c0161', '')).toBe('CN=a');
  });

  it.each([
    ['an indefinite length', '300e3180300806035504030c01610000'],
    ['a length that is not minimal', '300d310b300906035504030c810161'],
  ])('is undefined for %s, which OpenSSL accepts but DER forbids', (_, nameHex) => {
    expect(subjectOf(nameHex)).toBeUndefined();
  });
});
