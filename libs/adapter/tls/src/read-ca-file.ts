import { readFileSync } from 'node:fs';
import { hasCertificate, pemContent } from './store-content';

/** Reads the CA certificates of a PEM file. Throws if it has none, because Node trusts the system's CAs for an empty text. */
export function readCaFile(path: string): string {
  const content = pemContent(readFileSync(path, 'utf8'));
  if (!hasCertificate(content)) throw new Error(`${path} contains no PEM certificate`);
  return content.certificates.join('');
}
