// Converts the settings of a link between the admin API and the metadata.
import type { MessageInitShape } from '@bufbuild/protobuf';
import { invalidField } from '@milena/admin-api';
import {
  MIRROR_SASL_MECHANISMS,
  type MirrorConnection,
  type MirrorLinkSettings,
  type NameSelector,
} from '@milena/metadata';
import { selectorProblem } from '@milena/mirror';
import { endpointText, parseReachableEndpoint, success, type Endpoint, type Result } from '@milena/model';
import type {
  MirrorConnection as ConnectionMessage,
  MirrorSettings,
  MirrorSettingsSchema,
} from '@milena/proto/admin/mirror';
import { requestedMs } from '../requests/timestamp-field';
import { timestampMessage } from '../timestamp';

/** The settings to which CreateMirrorLink is applied. The rules of that request require `connection` and `topics`. */
export const DEFAULT_SETTINGS: MirrorLinkSettings = {
  connection: { bootstrapServers: [], tls: undefined, sasl: undefined },
  topics: { include: [], exclude: [] },
  groups: { include: ['.*'], exclude: [] },
  mirrorsAcls: false,
  mirrorsQuotas: false,
  mirrorsSchemas: false,
  rateLimitBytesPerSecond: 0,
  startTimestampMs: 0,
  followsTruncation: false,
  compactsMirrors: false,
  replicationFactor: 0,
};

/** Applies the fields that a request sets. A connection is replaced as a whole, so no stored secret reaches a new address. */
export function applySettings(
  before: MirrorLinkSettings,
  given: Partial<MirrorSettings> = {},
): Result<MirrorLinkSettings> {
  const connection = given.connection === undefined ? success(before.connection) : parseConnection(given.connection);
  if (!connection.ok) return connection;
  for (const field of ['topics', 'groups'] as const) {
    const problem = given[field] && selectorProblem(given[field]);
    if (problem !== undefined) return invalidField(`settings.${field}`, problem);
  }
  return success({
    connection: connection.value,
    topics: selector(given.topics ?? before.topics),
    groups: selector(given.groups ?? before.groups),
    mirrorsAcls: given.mirrorAcls ?? before.mirrorsAcls,
    mirrorsQuotas: given.mirrorQuotas ?? before.mirrorsQuotas,
    mirrorsSchemas: given.mirrorSchemas ?? before.mirrorsSchemas,
    rateLimitBytesPerSecond: Number(given.rateLimitBytesPerSecond ?? before.rateLimitBytesPerSecond),
    startTimestampMs: given.startTime === undefined ? before.startTimestampMs : requestedMs(given.startTime),
    followsTruncation: given.followTruncation ?? before.followsTruncation,
    compactsMirrors: given.compactMirrors ?? before.compactsMirrors,
    replicationFactor: given.replicationFactor ?? before.replicationFactor,
  });
}

function parseConnection({
  bootstrapServers: addresses,
  tls: givenTls,
  sasl,
}: ConnectionMessage): Result<MirrorConnection> {
  const bootstrapServers: Endpoint[] = [];
  for (const [index, address] of addresses.entries()) {
    const endpoint = parseReachableEndpoint(address);
    if (endpoint === undefined)
      return invalidField(`settings.connection.bootstrap_servers[${index}]`, 'must be host:port');
    bootstrapServers.push(endpoint);
  }
  if (givenTls !== undefined && (givenTls.certificatePem === '') !== (givenTls.privateKeyPem === ''))
    return invalidField('settings.connection.tls', 'must have both certificate_pem and private_key_pem, or neither');
  // A PEM file often holds a key beside its certificates, and responses show the certificates.
  if (givenTls !== undefined && (givenTls.caCertificatesPem + givenTls.certificatePem).includes('PRIVATE KEY'))
    return invalidField('settings.connection.tls', 'must have a private key only in private_key_pem');
  const tls = givenTls && {
    caCertificatesPem: givenTls.caCertificatesPem,
    certificatePem: givenTls.certificatePem,
    privateKeyPem: givenTls.privateKeyPem,
    verifiesHostname: !givenTls.skipHostnameVerification,
  };
  if (sasl === undefined) return success({ bootstrapServers, tls, sasl });
  const mechanism = MIRROR_SASL_MECHANISMS.find((each) => each === sasl.mechanism);
  if (mechanism === undefined)
    return invalidField('settings.connection.sasl.mechanism', `must be one of ${MIRROR_SASL_MECHANISMS.join(', ')}`);
  return success({ bootstrapServers, tls, sasl: { mechanism, username: sasl.username, password: sasl.password } });
}

/** The settings of a link for a response. It names each field of the connection, so that no secret is copied. */
export function settingsMessage(settings: MirrorLinkSettings): MessageInitShape<typeof MirrorSettingsSchema> {
  const { bootstrapServers, tls, sasl } = settings.connection;
  return {
    connection: {
      bootstrapServers: bootstrapServers.map(endpointText),
      tls: tls && {
        caCertificatesPem: tls.caCertificatesPem,
        certificatePem: tls.certificatePem,
        skipHostnameVerification: !tls.verifiesHostname,
      },
      sasl: sasl && { mechanism: sasl.mechanism, username: sasl.username },
    },
    topics: selector(settings.topics),
    groups: selector(settings.groups),
    mirrorAcls: settings.mirrorsAcls,
    mirrorQuotas: settings.mirrorsQuotas,
    mirrorSchemas: settings.mirrorsSchemas,
    rateLimitBytesPerSecond: BigInt(settings.rateLimitBytesPerSecond),
    startTime: settings.startTimestampMs === 0 ? undefined : timestampMessage(settings.startTimestampMs),
    followTruncation: settings.followsTruncation,
    compactMirrors: settings.compactsMirrors,
    replicationFactor: settings.replicationFactor,
  };
}

function selector({ include, exclude }: NameSelector) {
  return { include: [...include], exclude: [...exclude] };
}
