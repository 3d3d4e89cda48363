import type { Uuid } from '@milena/model';
import type { Meter, MetricSample } from '@milena/platform';
import type { PushedSample } from './metrics-data';

/** Numbers kept of all clients together; what exceeds it is not shown. */
const SAMPLES_MAX = 20_000;

interface ClientSamples {
  readonly samples: readonly MetricSample[];
  /** When they are too old to tell anything. */
  readonly untilMs: number;
}

/** What clients pushed last, as series of this broker. */
export class PushedMetrics {
  readonly #clients = new Map<Uuid, ClientSamples>();
  #count = 0;

  constructor(
    meter: Meter,
    private readonly nowMs: () => number,
  ) {
    const help = 'What clients measured, by their own names (KIP-714).';
    meter.gauge('milena_client_metric', help, () => {
      this.#forgetOld();
      return [...this.#clients.values()].flatMap(({ samples }) => samples);
    });
  }

  /** How many numbers there is room for, now that those of this client are replaced. */
  roomFor(client: Uuid): number {
    this.#forgetOld();
    return SAMPLES_MAX - this.#count + (this.#clients.get(client)?.samples.length ?? 0);
  }

  /** Takes the place of what the client pushed before; shown for `forMs`. */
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
