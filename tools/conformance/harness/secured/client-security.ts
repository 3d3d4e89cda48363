// The TLS and SASL settings of the running secured cluster, in the form that each client library takes. They are in the
// environment, so that every process of a case inherits them. Without a secured cluster, all of them are empty.
import { readFileSync } from 'node:fs';
import type { BaseOptions } from '@platformatic/kafka';
import type { KafkaConfig } from 'kafkajs';

/** The librdkafka properties of the clients' user. Programs in Python and Go read the same variable. */
export const librdkafkaSecurity = (): Record<string, string> =>
  JSON.parse(process.env.CONFORMANCE_CLIENT_SECURITY ?? '{}');

/** The CA's file and the user's SCRAM-SHA-512 credentials; undefined without a secured cluster. */
export function clientCredentials() {
  const { 'ssl.ca.location': caFile, 'sasl.username': username, 'sasl.password': password } = librdkafkaSecurity();
  if (caFile === undefined) return undefined;
  const authorization = `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`;
  return { caFile, username: username!, password: password!, authorization };
}

/** The HTTP headers that authenticate the user. */
export function httpSecurity(): Record<string, string> {
  const credentials = clientCredentials();
  return credentials === undefined ? {} : { authorization: credentials.authorization };
}

/** The URL of a gateway or a monitor listener at `host:port`, without a path. */
export const httpUrl = (address: string) => `${clientCredentials() === undefined ? 'http' : 'https'}://${address}`;

/** The user's properties file for Java clients, or undefined. Programs in Java read the same variable. */
export const javaSecurityFile = () => clientCredentials() && process.env.MILENA_COMMAND_CONFIG;

/** Options for Kafka's command-line tools. */
export function javaToolSecurity() {
  const file = javaSecurityFile();
  return file === undefined ? [] : ['--command-config', file];
}

/** Options for `new Kafka()` of KafkaJS. */
export function kafkajsSecurity(): Partial<KafkaConfig> {
  const credentials = clientCredentials();
  if (credentials === undefined) return {};
  const { caFile, username, password } = credentials;
  return {
    ssl: { ca: readFileSync(caFile) },
    sasl: { mechanism: 'scram-sha-512', username, password },
    // The default of one second includes the TLS handshake, which can take longer on a busy machine.
    connectionTimeout: 10_000,
  };
}

/** Options for the clients of `@platformatic/kafka`. */
export function platformaticSecurity(): Pick<BaseOptions, 'tls' | 'sasl'> {
  const credentials = clientCredentials();
  if (credentials === undefined) return {};
  const { caFile, username, password } = credentials;
  return { tls: { ca: readFileSync(caFile) }, sasl: { mechanism: 'SCRAM-SHA-512', username, password } };
}

/** Sends an HTTP request to a gateway or a monitor listener at `host:port`. */
export function fetchFrom(
  address: string,
  path: string,
  init: RequestInit & { headers?: Record<string, string> } = {},
) {
  return fetch(`${httpUrl(address)}${path}`, { ...init, headers: { ...init.headers, ...httpSecurity() } });
}
