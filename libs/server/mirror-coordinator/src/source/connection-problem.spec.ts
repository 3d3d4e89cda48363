import type { ErrorName } from '@milena/model';
import { connectionProblem } from './connection-problem';

const tls = { caCertificatesPem: '', certificatePem: '', privateKeyPem: '', verifiesHostname: true };
const sasl = { mechanism: 'PLAIN', username: 'link', password: 'secret' } as const;
const SELF_SIGNED =
  'self-signed certificate; if the root CA is installed locally, try running Node.js with --use-system-ca';

it.each<[ErrorName, string, Parameters<typeof connectionProblem>[1], string | RegExp]>([
  ['UNSUPPORTED_SASL_MECHANISM', '', { sasl }, 'does not support PLAIN. Check sasl.mechanism.'],
  ['SASL_AUTHENTICATION_FAILED', 'denied', { sasl }, "the PLAIN credentials of user 'link': denied"],
  ['NETWORK_EXCEPTION', SELF_SIGNED, { tls }, 'self-signed certificate. Set ssl.truststore.location'],
  ['NETWORK_EXCEPTION', 'the broker closed the connection', {}, 'security.protocol=PLAINTEXT;'],
  ['NETWORK_EXCEPTION', 'the broker closed the connection', { tls }, 'security.protocol=SSL;'],
  ['ILLEGAL_SASL_STATE', '', { sasl }, 'security.protocol=SASL_PLAINTEXT;'],
  ['NETWORK_EXCEPTION', 'no secure TLS connection', { tls, sasl }, 'security.protocol=SASL_SSL;'],
  ['NETWORK_EXCEPTION', 'ECONNREFUSED', { tls, sasl }, /source cluster: ECONNREFUSED$/],
])('explains %s %s with the property to check', (code, message, connection, expected) => {
  const problem = connectionProblem({ code, message }, connection);
  expect(problem).toMatch(expected);
  expect(problem).not.toContain(sasl.password);
});
