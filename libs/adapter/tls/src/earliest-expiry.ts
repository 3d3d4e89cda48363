import { X509Certificate } from 'node:crypto';
import { pemContent } from './store-content';

/** Returns when the first certificate in PEM text expires, in ms since the epoch; undefined if the text has none. */
export function earliestExpiryMs(pem: string): number | undefined {
  const expiries = pemContent(pem).certificates.flatMap((certificate) => {
    try {
      return [Date.parse(new X509Certificate(certificate).validTo)];
    } catch {
      // A truststore with a malformed entry loads, so the entry must not fail a scrape.
      return [];
    }
  });
  return expiries.length === 0 ? undefined : Math.min(...expiries);
}
