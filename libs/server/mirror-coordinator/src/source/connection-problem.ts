import type { MirrorSasl, MirrorTls } from '@milena/metadata';
import type { Failure } from '@milena/model';

/** Explains a failed connection, with the client property to check. The runtime's own messages do not name it. */
export function connectionProblem(
  { code, message }: Failure,
  { tls, sasl }: { readonly tls?: MirrorTls | undefined; readonly sasl?: MirrorSasl | undefined },
): string {
  if (code === 'UNSUPPORTED_SASL_MECHANISM')
    return `The source's listener does not support ${sasl?.mechanism}. Check sasl.mechanism.`;
  if (code === 'SASL_AUTHENTICATION_FAILED')
    return `The source has rejected the ${sasl?.mechanism} credentials of user '${sasl?.username}': ${message}`;
  if (tls !== undefined && /self.signed|issuer|first certificate/.test(message))
    return `Cannot trust the source: ${message.replace(/; if the root CA.*/, '')}. Set ssl.truststore.location to its CA certificate.`;
  const isMismatch = code === 'ILLEGAL_SASL_STATE' || /closed the connection|packet length|TLS|SSL/.test(message);
  const protocol = sasl === undefined ? (tls ? 'SSL' : 'PLAINTEXT') : `SASL_${tls ? 'SSL' : 'PLAINTEXT'}`;
  const advice = isMismatch ? `. The link uses security.protocol=${protocol}; check that the listener does too.` : '';
  return `Cannot reach the source cluster: ${message}${advice}`;
}
