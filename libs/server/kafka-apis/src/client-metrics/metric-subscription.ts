import { crc32c } from '@milena/bytes';
import { listItems } from '@milena/config-schema';
import type { MetadataImage } from '@milena/metadata';
import { compilePattern, type TextPattern } from '@milena/patterns';

/** The client attributes that a subscription can match, named as in its `match` config (KIP-714). */
export interface TelemetryClient {
  readonly client_id: string;
  readonly client_instance_id: string;
  readonly client_software_name: string;
  readonly client_software_version: string;
  readonly client_source_address: string;
  readonly client_source_port: string;
}

/** A configured client metrics subscription: a config resource of type CLIENT_METRICS. */
interface ConfiguredSubscription {
  /** A client matches if every pattern matches the full value of its attribute. */
  readonly patterns: readonly { readonly name: keyof TelemetryClient; readonly pattern: TextPattern }[];
  readonly metrics: readonly string[];
  readonly intervalMs: number;
}

/** The combination of all subscriptions that match one client. */
export interface MetricSubscription {
  /** A checksum of the metrics and the interval, so that a client detects a change at its next push. */
  readonly id: number;
  readonly intervalMs: number;
  /** Prefixes of metric names; a single `*` means all metrics. */
  readonly metrics: readonly string[];
}

/**
 * Kafka's default push interval of five minutes. Also how often a client without a matching subscription requests one
 * again.
 */
const DEFAULT_INTERVAL_MS = 300_000;
const ALL_METRICS = '*';
/** How long subscriptions are cached, because finding them scans all config resources. */
const LOOKED_UP_EVERY_MS = 1000;

/** The configured client metrics subscriptions, cached for at most one second. */
export class MetricSubscriptions {
  #configured: readonly ConfiguredSubscription[] = [];
  #lookedUpMs = -Infinity;

  constructor(private readonly image: () => MetadataImage) {}

  /** All configured subscriptions. */
  all(nowMs: number): readonly ConfiguredSubscription[] {
    if (nowMs - this.#lookedUpMs >= LOOKED_UP_EVERY_MS) {
      this.#configured = configuredSubscriptions(this.image());
      this.#lookedUpMs = nowMs;
    }
    return this.#configured;
  }

  /** Combines all subscriptions that match a client: the union of their metrics, at the shortest of their intervals. */
  of(client: TelemetryClient, nowMs: number): MetricSubscription {
    const matching = this.all(nowMs).filter(({ patterns }) =>
      patterns.every(({ name, pattern }) => pattern.matches(client[name])),
    );
    const named = new Set(matching.flatMap(({ metrics }) => metrics));
    const metrics = named.has(ALL_METRICS) ? [ALL_METRICS] : [...named].sort();
    const intervalMs = Math.min(...matching.map((wanted) => wanted.intervalMs), Infinity);
    const subscription = { metrics, intervalMs: intervalMs === Infinity ? DEFAULT_INTERVAL_MS : intervalMs };
    return { id: crc32c(Buffer.from(JSON.stringify(subscription))) | 0, ...subscription };
  }
}

function configuredSubscriptions(image: MetadataImage): readonly ConfiguredSubscription[] {
  const wanted: ConfiguredSubscription[] = [];
  for (const resource of image.configuredResources()) {
    if (resource.type !== 'CLIENT_METRICS') continue;
    const config = image.config(resource);
    const patterns = listItems(config.get('match') ?? '').map((item) => {
      const [name = '', pattern = ''] = item.split('=');
      return { name: name.trim() as keyof TelemetryClient, pattern: compilePattern(pattern) };
    });
    const intervalMs = Number(config.get('interval.ms') ?? DEFAULT_INTERVAL_MS);
    wanted.push({ patterns, metrics: listItems(config.get('metrics') ?? ''), intervalMs });
  }
  return wanted;
}
