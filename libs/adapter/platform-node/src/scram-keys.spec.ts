import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';
import { deriveScramKeys } from './scram-keys';

/** The exchange of RFC 7677, section 3. */
const SALT = 'W22ZaJ0SNY7soEsUEjb6gQ==';
const NONCE = 'rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0';
const MESSAGES = `n=user,r=rOprNGfwEbeRWgbNEkqO,r=${NONCE},s=${SALT},i=4096,c=biws,r=${NONCE}`;
const PROOF = 'dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=';
const SERVER_SIGNATURE = '6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=';

it('derives the keys that verify the client proof and server signature of RFC 7677', () => {
  const salted = pbkdf2Sync('pencil', Buffer.from(SALT, 'base64'), 4096, 32, 'sha256');
  const { storedKey, serverKey } = deriveScramKeys('SCRAM-SHA-256', salted);
  const signed = (key: Buffer) => createHmac('sha256', key).update(MESSAGES).digest();
  expect(signed(serverKey).toString('base64')).toBe(SERVER_SIGNATURE);
  const clientKey = signed(storedKey).map((byte, index) => byte ^ (Buffer.from(PROOF, 'base64')[index] ?? 0));
  expect(createHash('sha256').update(clientKey).digest()).toEqual(storedKey);
});

it('uses SHA-512 for SCRAM-SHA-512', () => {
  expect(deriveScramKeys('SCRAM-SHA-512', Buffer.alloc(64)).storedKey).toHaveLength(64);
});
