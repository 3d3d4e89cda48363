import { MalformedInput } from '@milena/bytes';
import type { ScramCredential } from '@milena/metadata';

type ScramKeys = Omit<ScramCredential, 'user' | 'mechanism'>;

const BASE64 = '([A-Za-z0-9+/]*={0,2})';
const SCRAM_TEXT = new RegExp(`^salt=${BASE64},stored_key=${BASE64},server_key=${BASE64},iterations=([1-9]\\d{0,8})$`);

/** Encodes a SCRAM credential as a config value of /config/users/<user>, like Kafka's ScramCredentialUtils. */
export function scramText({ salt, storedKey, serverKey, iterations }: ScramKeys): string {
  const [saltText, stored, server] = [salt, storedKey, serverKey].map((bytes) => bytes.toString('base64'));
  return `salt=${saltText},stored_key=${stored},server_key=${server},iterations=${iterations}`;
}

/** Parses the result of `scramText`. Throws MalformedInput, whose message never quotes the text. */
export function readScramText(text: string): ScramKeys {
  const match = SCRAM_TEXT.exec(text);
  if (match === null) throw new MalformedInput('the value is not a SCRAM credential');
  const bytes = (group: number): Buffer => Buffer.from(match[group] ?? '', 'base64');
  return { salt: bytes(1), storedKey: bytes(2), serverKey: bytes(3), iterations: Number(match[4]) };
}
