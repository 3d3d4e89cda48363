// FUZZ_RUNS sets how many messages each parser gets.
import { ByteReader, MalformedInput } from '@milena/bytes';
import { apiVersions, readRequestHeader, saslAuthenticate, saslHandshake, type Api } from '@milena/kafka-protocol';
import { scramHashes } from '@milena/platform-node';
import { createSeededRandom } from '@milena/platform/testing';
import { parseBearer, parsePlain, scramServer } from '@milena/security';

const RUNS = Number(process.env['FUZZ_RUNS'] ?? 10_000);
const PIECES = [
  '',
  ',',
  '=',
  '=2C',
  'a=',
  '\0',
  '\x01',
  '\n',
  '\xff\xff',
  '\x7f\xff\xff\xff',
  '\x80'.repeat(6),
  ',p='.repeat(99),
];
const random = createSeededRandom(1);

function mutated(sound: string): Buffer {
  let text = sound;
  for (let left = random.below(4); left >= 0; left -= 1) {
    const at = random.below(text.length + 1);
    const piece = PIECES[random.below(2 * PIECES.length)] ?? String.fromCharCode(random.below(256));
    text = text.slice(0, at) + piece + text.slice(at + random.below(4));
  }
  return Buffer.from(text, 'latin1');
}

/** A sound message, and whether one is taken. */
type Parser = readonly [string, (bytes: Buffer) => boolean];

function request(api: Api, body: object): Parser {
  const apiVersion = api.versions.max;
  const isTaken = (bytes: Buffer): boolean => {
    try {
      const reader = new ByteReader(bytes);
      readRequestHeader(reader);
      return api.decodeRequest(reader, random.below(apiVersion + 1)) !== undefined;
    } catch (error) {
      if (error instanceof MalformedInput) return false;
      throw error;
    }
  };
  return [
    api.encodeRequest({ apiVersion, correlationId: 1, clientId: 'c' }, body as never).toString('latin1'),
    isTaken,
  ];
}

const [mechanism, key] = ['SCRAM-SHA-256', Buffer.alloc(32)] as const;
const scram = () =>
  scramServer(scramHashes(mechanism), 's', (user) => ({
    user,
    mechanism,
    iterations: 4_096,
    salt: key,
    storedKey: key,
    serverKey: key,
  }));

function isProofLookedAt(bytes: Buffer): boolean {
  const step = scram();
  step('n,,n=u,r=c');
  const outcome = step(bytes.toString());
  if (!('refusal' in outcome)) throw new Error('noise was let in');
  return outcome.refusal.includes('password');
}

const PARSERS: Readonly<Record<string, Parser>> = {
  ApiVersions: request(apiVersions, { clientSoftwareName: 'name', clientSoftwareVersion: '1' }),
  SaslHandshake: request(saslHandshake, { mechanism }),
  SaslAuthenticate: request(saslAuthenticate, { authBytes: key }),
  PLAIN: ['u\0u\0password', (bytes) => 'user' in parsePlain(bytes.toString())],
  OAUTHBEARER: ['n,a=u,\x01auth=Bearer a.b.c\x01k=v\x01\x01', (bytes) => 'token' in parseBearer(bytes.toString())],
  "SCRAM's first message": ['n,,n=user,r=nonce,k=v', (bytes) => 'reply' in scram()(bytes.toString())],
  "SCRAM's last message": [`c=biws,r=cs,p=${key.toString('base64')}`, isProofLookedAt],
};

it.each(Object.entries(PARSERS))('%s is taken or refused, however it is damaged', (_, [sound, isTaken]) => {
  let taken = 0;
  for (let run = 0; run < RUNS; run += 1) if (isTaken(mutated(sound))) taken += 1;
  expect(taken).toBeGreaterThan(0);
  expect(taken).toBeLessThan(RUNS);
});
