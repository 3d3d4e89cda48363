import { leaderAndIsrRpc, stopReplicaRpc, updateMetadataRpc } from '@milena/cluster-protocol';
import { encodeMetadataRecord } from '@milena/metadata';
import { addOffset, failure, NO_OFFSET, success, type Offset, type Result } from '@milena/model';
import { sleep, type Platform, type ServiceHost, type TraceContext } from '@milena/platform';
import type { MetadataLog } from '@milena/raft-driver';
import { PushInbox, type PushedChange } from '@milena/zookeeper-controller';
import { LogWithoutQuorum } from '../log-without-quorum';
import { FollowedQuorum } from '../migration/followed-quorum';

/** Number of snapshot records loaded before yielding to the event loop. */
const SNAPSHOT_STEP = 1_000;

/** The broker's metadata log in ZooKeeper mode, fed by the active controller's push requests. */
export class PushedMetadataLog extends LogWithoutQuorum implements MetadataLog {
  readonly quorumLink = new FollowedQuorum();
  readonly #inbox: PushInbox;
  /** Resolves when all pushes received so far have been applied. */
  #taken: Promise<void> = Promise.resolve();
  /** Resolves when this process has registered. Earlier pushes are for a previous incarnation or will be retried. */
  readonly #isRegistered: Promise<void>;
  #onRegistered: () => void = () => undefined;
  /** Broker epoch of the last applied push. `#waiting` holds the callers that wait for a newer one. */
  #pushedEpoch: Offset = NO_OFFSET;
  #waiting: (() => void)[] = [];

  /** Registers the ReplicaControlService handlers on `serviceHost`. */
  constructor(
    nodeId: number,
    private readonly platform: Pick<Platform, 'clock' | 'timers'>,
    serviceHost: ServiceHost,
  ) {
    super(nodeId);
    this.#inbox = new PushInbox(nodeId);
    this.#isRegistered = new Promise((resolve) => (this.#onRegistered = resolve));
    for (const rpc of [leaderAndIsrRpc, updateMetadataRpc, stopReplicaRpc]) {
      serviceHost.unary(rpc.method, async (bytes, { trace }) => {
        const request = rpc.decodeRequest(bytes);
        await this.#isRegistered;
        const taken = this.#inbox.take(request);
        if (!taken.ok) return success(rpc.encodeResponse(taken));
        const { value: change } = taken;
        if (change !== undefined) this.#taken = this.#taken.then(() => this.#deliver(change, trace));
        await this.#taken;
        if (change !== undefined) this.#markPushed(request.brokerEpoch);
        return success(rpc.encodeResponse(success(null)));
      });
    }
  }

  /**
   * Records a new broker epoch; pushes for older ones are rejected from now on. Resolves once the controller's first
   * push for this epoch has been applied.
   */
  async registered(brokerEpoch: Offset): Promise<void> {
    this.#inbox.registered(brokerEpoch);
    this.#onRegistered();
    while (this.#pushedEpoch < brokerEpoch) await new Promise<void>((resolve) => this.#waiting.push(resolve));
  }

  append(): Result<never> {
    return failure('NOT_CONTROLLER', 'a broker cannot append to the metadata log');
  }

  resign(): void {
    // A broker never leads the metadata log.
  }

  #markPushed(brokerEpoch: Offset): void {
    this.#pushedEpoch = brokerEpoch;
    for (const resolve of this.#waiting.splice(0)) resolve();
  }

  async #deliver({ isSnapshot, records, last }: PushedChange, trace: TraceContext | undefined): Promise<void> {
    const values = records.map((record) => Buffer.from(encodeMetadataRecord(record)));
    const timestamp = this.platform.clock.wallMs();
    this.end = addOffset(last.offset, 1);
    let steps: Iterable<void> | void;
    if (isSnapshot) {
      const id = { offset: this.end, epoch: last.epoch };
      steps = this.listener?.onSnapshot({ id, timestamp, batches: () => inSteps(values) });
    } else {
      steps = this.listener?.onCommitted({
        baseOffset: addOffset(this.end, -values.length),
        lastOffset: last.offset,
        epoch: last.epoch,
        timestamp,
        records: values,
        ...(trace === undefined ? {} : { trace }),
      });
    }
    for (const _ of steps ?? []) await sleep(this.platform.timers, 0);
    this.listener?.onDelivered(this.end);
  }
}

function* inSteps(values: readonly Buffer[]): Iterable<{ readonly records: readonly Buffer[] }> {
  for (let first = 0; first < values.length; first += SNAPSHOT_STEP) {
    yield { records: values.slice(first, first + SNAPSHOT_STEP) };
  }
}
