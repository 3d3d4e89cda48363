import { X509Certificate } from 'node:crypto';
import { checkServerIdentity, type ConnectionOptions } from 'node:tls';
import { peerCertificate } from './peer-certificate';

/** Extends client options so that the handshake also fails if the server's certificate lacks this subject alternative name. */
export function requireServerUri(options: ConnectionOptions, uri: string): ConnectionOptions {
  const checkHost = options.checkServerIdentity ?? checkServerIdentity;
  return {
    ...options,
    checkServerIdentity(host, certificate) {
      const { subject, uris } = peerCertificate(new X509Certificate(certificate.raw));
      if (!uris.includes(uri)) return new Error(`the server's certificate (${subject}) lacks URI:${uri}`);
      return checkHost(host, certificate);
    },
  };
}
