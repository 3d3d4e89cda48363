import type { Uuid } from '@milena/model';
import type { Meter, MetricSample } from '@milena/platform';
import type { PushedSample } from './metrics-data';

/** Maximum number of data points retained across all clients; further ones are dropped. */
const SAMPLES_MAX = 20_000;

interface ClientSamples {
  readonly samples: readonly MetricSample[];
  /** When the samples expire, on the monotonic clock. */
  readonly untilMs: number;
}

/** Exposes the latest metrics pushed by each client as this broker's `milena_client_metric` gauge. */
export class PushedMetrics {
  readonly #clients = new Map<Uuid, ClientSamples>();
  #count = 0;

  constructor(
    meter: Meter,
    private readonly nowMs: () => number,
  ) {
    const help = 'Metrics pushed by clients (KIP-714); the metric label is the name that the client sent.';
    meter.gauge('milena_client_metric', help, () => {
      this.#forgetOld();
      return [...this.#clients.values()].flatMap(({ samples }) => samples);
    });
  }

  /** How many data points this client may push, given that they replace its previous ones. */
  capacityFor(client: Uuid): number {
    this.#forgetOld();
    return SAMPLES_MAX - this.#count + (this.#clients.get(client)?.samples.length ?? 0);
  }

  /** Replaces the client's previous samples. The new ones expire after `forMs`. */
  replace(
    client: { readonly instanceId: Uuid; readonly clientId: string },
    pushed: readonly PushedSample[],
    forMs: number,
  ) {
    const { instanceId, clientId } = client;
    this.#forget(instanceId);
    const samples = pushed.map(({ metric, labels, value }) => ({
      labels: { ...labels, metric, client_id: clientId, client_instance_id: instanceId },
      value,
    }));
    if (samples.length === 0) return;
    this.#clients.set(instanceId, { samples, untilMs: this.nowMs() + forMs });
    this.#count += samples.length;
  }

  #forgetOld(): void {
    const nowMs = this.nowMs();
    for (const [client, { untilMs }] of this.#clients) if (untilMs <= nowMs) this.#forget(client);
  }

  #forget(client: Uuid): void {
    this.#count -= this.#clients.get(client)?.samples.length ?? 0;
    this.#clients.delete(client);
  }
}
