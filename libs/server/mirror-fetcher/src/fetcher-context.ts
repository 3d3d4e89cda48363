import type { ServerConfig } from '@milena/config-schema';
import type { Platform, RateLimitedWarning } from '@milena/platform';
import type { MirrorReporter } from './mirror-reporter';
import type { SourceClients } from './source-clients';

/** Reads the `mirror.fetch.*` configs, and the name of the schema registry's topic. */
export function fetchSettings(server: ServerConfig) {
  return {
    bytesMax: server.number('mirror.fetch.max.bytes'),
    waitMs: server.number('mirror.fetch.wait.max.ms'),
    intervalMs: server.number('mirror.fetch.interval.ms'),
    timeoutMs: server.number('mirror.fetch.timeout.ms'),
    backoffMsMax: server.number('mirror.fetch.backoff.max.ms'),
    schemasTopic: server.string('schema.registry.topic'),
  };
}

/** What the fetchers of all links of a broker share. */
export interface FetcherContext {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'meter' | 'logger' | 'compressor'>;
  readonly settings: ReturnType<typeof fetchSettings>;
  readonly sources: SourceClients;
  readonly reporter: MirrorReporter;
  readonly failureWarning: RateLimitedWarning;
}
