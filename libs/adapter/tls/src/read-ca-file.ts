import { hasCertificate, readPemFile } from './store-content';

/** Reads the CA certificates of a PEM file. Throws if it has none, because Node trusts the system's CAs for an empty text. */
export function readCaFile(path: string): string {
  const content = readPemFile(path);
  if (!hasCertificate(content)) throw new Error(`${path} contains no PEM certificate`);
  return content.certificates.join('');
}
