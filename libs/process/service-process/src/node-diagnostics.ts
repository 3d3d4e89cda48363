import type { Plain } from '@milena/cluster-protocol';
import { describeGivenConfigEntries, type ServerConfig } from '@milena/config-schema';
import type { GetDiagnosticsResponse } from '@milena/proto/node/node';
import type { ServiceTelemetry } from '@milena/telemetry';

/** A node's response may have 1,000,000 bytes. The metrics get what the other fields leave of this. */
const RESPONSE_BYTES = 950_000;
const VALUE_CHARACTERS_MAX = 2_000;

/** Collects what a debug bundle contains about this node. */
export async function nodeDiagnostics(
  server: ServerConfig,
  telemetry: Pick<ServiceTelemetry, 'recentWarnings' | 'metricTexts'>,
): Promise<Plain<GetDiagnosticsResponse>> {
  const configs = describeGivenConfigEntries(server).map((entry) => ({
    ...entry,
    // Kafka does not treat URLs as sensitive, but one may have a password or a token.
    value: entry.value
      ?.replaceAll(/(:\/\/)[^/\s]*@/g, '$1')
      .replaceAll(/(:\/\/[^?\s]*)\?\S*/g, '$1')
      .slice(0, VALUE_CHARACTERS_MAX),
  }));
  const warnings = telemetry.recentWarnings();
  const freeBytes = RESPONSE_BYTES - Buffer.byteLength(JSON.stringify([configs, warnings]));
  return { configs, warnings, ...boundedMetrics(await telemetry.metricTexts(), freeBytes) };
}

/** Omits the largest metrics, which have a series per partition, until the rest fits. */
function boundedMetrics(
  families: readonly string[],
  bytesMax: number,
): Pick<Plain<GetDiagnosticsResponse>, 'metrics' | 'omittedMetrics'> {
  const omitted = families.toSorted((left, right) => right.length - left.length);
  let bytes = 0;
  for (let smallest = omitted.at(-1); smallest !== undefined; smallest = omitted.at(-1)) {
    bytes += Buffer.byteLength(smallest);
    if (bytes > bytesMax) break;
    omitted.pop();
  }
  return {
    metrics: families.filter((family) => !omitted.includes(family)).join(''),
    omittedMetrics: omitted.map((family) => family.split(' ', 3)[2] ?? ''),
  };
}
