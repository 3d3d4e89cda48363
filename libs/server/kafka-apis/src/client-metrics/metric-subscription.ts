import { crc32c } from '@milena/bytes';
import type { MetadataImage } from '@milena/metadata';
import { compilePattern, type TextPattern } from '@milena/patterns';

/** By what subscriptions tell clients apart, under the names that their patterns use (KIP-714). */
export interface TelemetryClient {
  readonly client_id: string;
  readonly client_instance_id: string;
  readonly client_software_name: string;
  readonly client_software_version: string;
  readonly client_source_address: string;
  readonly client_source_port: string;
}

/** What an operator wants of some clients: a resource of type CLIENT_METRICS. */
interface WantedMetrics {
  /** Every one must match as a whole. */
  readonly patterns: readonly { readonly name: keyof TelemetryClient; readonly pattern: TextPattern }[];
  readonly metrics: readonly string[];
  readonly intervalMs: number;
}

/** All that is wanted of one client. */
export interface MetricSubscription {
  /** The same for the same wishes, so that a client learns of others by its next push. */
  readonly id: number;
  readonly intervalMs: number;
  /** Prefixes of names; `*` alone stands for all. */
  readonly metrics: readonly string[];
}

/** How often a client asks anew while nothing is wanted of it, and pushes where no interval is set: Kafka's five minutes. */
const DEFAULT_INTERVAL_MS = 300_000;
const ALL_METRICS = '*';
/** Subscriptions are looked for among all configuration, so not for every client anew. */
const LOOKED_UP_EVERY_MS = 1000;

/** The subscriptions that are configured, as of at most a second ago. */
export class MetricSubscriptions {
  #wanted: readonly WantedMetrics[] = [];
  #lookedUpMs = -Infinity;

  constructor(private readonly image: () => MetadataImage) {}

  /** What is wanted of a client by all subscriptions that match it, at the shortest of their intervals. */
  of(client: TelemetryClient, nowMs: number): MetricSubscription {
    if (nowMs - this.#lookedUpMs >= LOOKED_UP_EVERY_MS) {
      this.#wanted = wantedMetrics(this.image());
      this.#lookedUpMs = nowMs;
    }
    const matching = this.#wanted.filter(({ patterns }) =>
      patterns.every(({ name, pattern }) => pattern.matches(client[name])),
    );
    const named = new Set(matching.flatMap(({ metrics }) => metrics));
    const metrics = named.has(ALL_METRICS) ? [ALL_METRICS] : [...named].sort();
    const intervalMs = Math.min(...matching.map((wanted) => wanted.intervalMs), Infinity);
    const subscription = { metrics, intervalMs: intervalMs === Infinity ? DEFAULT_INTERVAL_MS : intervalMs };
    return { id: crc32c(Buffer.from(JSON.stringify(subscription))) | 0, ...subscription };
  }
}

function wantedMetrics(image: MetadataImage): readonly WantedMetrics[] {
  const wanted: WantedMetrics[] = [];
  for (const resource of image.configuredResources()) {
    if (resource.type !== 'CLIENT_METRICS') continue;
    const config = image.config(resource);
    const patterns = items(config.get('match')).map((item) => {
      const [name = '', pattern = ''] = item.split('=');
      return { name: name.trim() as keyof TelemetryClient, pattern: compilePattern(pattern) };
    });
    const intervalMs = Number(config.get('interval.ms') ?? DEFAULT_INTERVAL_MS);
    wanted.push({ patterns, metrics: items(config.get('metrics')), intervalMs });
  }
  return wanted;
}

function items(text = ''): readonly string[] {
  return text
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');
}
