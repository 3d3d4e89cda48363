import type { X509Certificate } from 'node:crypto';
import { subjectName } from './subject-name';

/** The identity in a verified certificate. */
export interface PeerCertificate {
  /** The subject as Java writes it (RFC 2253), so that existing ACLs apply. Undefined if the certificate is not valid DER. */
  readonly subject: string | undefined;
  /** The URIs among the certificate's subject alternative names. */
  readonly uris: readonly string[];
}

/** Reads the identity in a certificate. Node escapes what could pass for a separator in the alternative names. */
export function peerCertificate({ raw, subjectAltName = '' }: X509Certificate): PeerCertificate {
  const uris = subjectAltName.split(', ').flatMap((name) => /^URI:([^"]*)$/.exec(name)?.[1] ?? []);
  return { subject: subjectName(raw), uris };
}
