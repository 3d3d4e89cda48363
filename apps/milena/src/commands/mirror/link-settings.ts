import { create } from '@bufbuild/protobuf';
import { timestampFromMs } from '@bufbuild/protobuf/wkt';
import { CommandFailure } from '@milena/cli-runtime';
import { bootstrapEndpoints, clientProperties, portableSecurity } from '@milena/cli-runtime/kafka';
import { endpointText } from '@milena/model';
import { MirrorSettingsSchema, type MirrorSettings, type NameSelector } from '@milena/proto/admin/mirror';
import { printWarnings } from '../print-warnings';
import type { LinkOptions } from './link-options';

/** The options of a call that sends settings or starts a promotion. Its deadline allows for the gateway's test of the connection. */
export const TESTED_CALL = { timeoutMs: 60_000 };

/** A request to the gateway may have 128 KiB. */
const CA_CHARACTERS_MAX = 100_000;
/** Keys that restrict a client's TLS, and that a link has no setting for. */
const UNSUPPORTED_KEYS = ['ssl.enabled.protocols', 'ssl.cipher.suites'];

/**
 * Converts the options to the settings of a request, in which an option that is not given stays unset. `current` is the
 * link that an update changes. Reads `--source-config` and the stores that it names; throws a CommandFailure.
 */
export function linkSettings(options: LinkOptions, current: MirrorSettings | undefined): MirrorSettings {
  const { source, sourceConfig, groups, rateLimit, since } = options;
  const keepsConnection = current !== undefined && source === undefined && sourceConfig === undefined;
  const fields = {
    connection: keepsConnection ? undefined : connection(options, current),
    topics: selector(options.topics, options.excludeTopics, current?.topics),
    groups: selector(groups === false ? [] : groups, options.excludeGroups, current?.groups),
    mirrorAcls: options.acls,
    mirrorQuotas: options.quotas,
    mirrorSchemas: options.schemas,
    rateLimitBytesPerSecond: rateLimit === undefined ? undefined : BigInt(rateLimit),
    startTime: since === undefined ? undefined : timestampFromMs(since),
    followTruncation: options.followTruncation,
    compactMirrors: options.compact,
    replicationFactor: options.replicationFactor,
  };
  return create(MirrorSettingsSchema, fields);
}

function selector(include?: readonly string[], exclude?: readonly string[], current?: NameSelector) {
  if (include === undefined && exclude === undefined) return undefined;
  return { include: [...(include ?? current?.include ?? ['.*'])], exclude: [...(exclude ?? current?.exclude ?? [])] };
}

function connection({ source, sourceConfig: file }: LinkOptions, current: MirrorSettings | undefined) {
  const before = current?.connection;
  if (!file && (before?.tls !== undefined || before?.sasl !== undefined))
    throw new CommandFailure(2, '--source needs --source-config: a link never sends its credentials to a new address');
  const keys = file ? clientProperties(file) : new Map<string, string>();
  const servers = source ?? keys.get('bootstrap.servers') ?? before?.bootstrapServers.join();
  if (!servers) throw new CommandFailure(2, 'pass --source, or a --source-config file that has bootstrap.servers');
  const bootstrapServers = bootstrapEndpoints(servers, 'source').map(endpointText);
  if (!file) return { bootstrapServers };
  const { tls, sasl } = portableSecurity(file);
  if (tls === undefined) return { bootstrapServers, sasl };
  const { verifiesHostname, ...pem } = tls;
  if (pem.caCertificatesPem.length > CA_CHARACTERS_MAX)
    throw new CommandFailure(
      2,
      `${file}: the truststore is too large; use one with only the source's CA, or none for a public CA`,
    );
  const ignored = UNSUPPORTED_KEYS.filter((key) => keys.has(key));
  printWarnings(
    ignored.map((key) => `${file}: a link ignores ${key}, and uses TLS 1.2 or 1.3 with the default ciphers`),
  );
  return { bootstrapServers, tls: { ...pem, skipHostnameVerification: !verifiesHostname }, sasl };
}
