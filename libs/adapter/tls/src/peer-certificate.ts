import type { X509Certificate } from 'node:crypto';

/** Who a verified certificate is of. */
export interface PeerCertificate {
  /** As Java writes it (RFC 2253), so that the principals of existing ACLs stay the same. */
  readonly subject: string;
  /** Those among its alternative names. */
  readonly uris: readonly string[];
}

/** Java has no word for it, and writes its DER. */
function javaEmail(_: string, address: string): string {
  return `1.2.840.113549.1.9.1=#${Buffer.from([0x16, address.length, ...Buffer.from(address)]).toString('hex')}`;
}

/** Node escapes what could pass for a separator, in the subject and in the alternative names. */
export function peerCertificate({ subject = '', subjectAltName = '' }: X509Certificate): PeerCertificate {
  const parts = subject
    .split('\n')
    .map((part) => part.replaceAll(' + ', '+').replace(/^emailAddress=(.*)$/, javaEmail));
  const uris = subjectAltName.split(', ').flatMap((name) => /^URI:([^"]*)$/.exec(name)?.[1] ?? []);
  return { subject: parts.reverse().join(','), uris };
}
