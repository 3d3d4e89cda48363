import type { Clock, Counter, Distribution, Meter } from '@milena/platform';
import type { ZookeeperCall, ZookeeperResult } from '@milena/zookeeper';

type Write = 'create' | 'setData' | 'delete';

/** Metrics of a broker's ZooKeeper client: kafka.server:type=ZooKeeperClientMetrics, and counts of znode writes. */
export class ZookeeperMetrics {
  readonly #latency: Distribution;
  readonly #writes: Readonly<Record<Write, Counter>>;

  constructor(
    meter: Meter,
    private readonly clock: Clock,
  ) {
    const latency = 'kafka_server_zookeeperclientmetrics_zookeeperrequestlatencyms';
    this.#latency = meter.quantiles(latency, 'Latency of ZooKeeper requests in milliseconds.');
    const writes = (operation: Write): Counter =>
      meter.counter('zookeeper_client_znodes_written_total', 'Znodes written to ZooKeeper.', { operation });
    this.#writes = { create: writes('create'), setData: writes('setData'), delete: writes('delete') };
  }

  /** Runs a request and records its latency and writes. A write whose response was lost is not counted. */
  async observe<Response>(
    { request }: ZookeeperCall<Response>,
    send: () => Promise<ZookeeperResult<Response>>,
  ): Promise<ZookeeperResult<Response>> {
    const requestedMs = this.clock.monotonicMs();
    const result = await send();
    this.#latency.record(this.clock.monotonicMs() - requestedMs);
    if (result.ok) for (const step of request.operation === 'multi' ? request.steps : [request]) this.#count(step);
    return result;
  }

  #count({ operation }: { readonly operation: string }): void {
    if (operation === 'create2' || operation === 'create') this.#writes.create.add(1);
    else if (operation === 'setData' || operation === 'delete') this.#writes[operation].add(1);
  }
}
