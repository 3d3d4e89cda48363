import { POINTS_PREFIX } from '@milena/cluster-backup';
import type { ObjectStore, StoreResult } from '@milena/platform';
import type {
  MemoryObjectService,
  SeededRandom,
  StoreBehavior,
  StoreFault,
  StoreOperation,
  StoreRequest,
} from '@milena/platform/testing';
import { TOPICS_PREFIX } from '@milena/remote-log';
import { STORE_URL } from '../checkers/tiering/stored-objects';
import type { ChoiceStream } from '../choices/choice-stream';
import type { ProcessIncarnation } from '../machine';
import { withMethods } from '../with-methods';
import type { World } from '../world';
import { pickOne } from './pick-one';

/** `remote.log.storage.timeout.ms`. */
export const STORE_TIMEOUT_MS = 800;
const OUTAGE_MS_MAX = 4_000;
const ERRORS = ['unavailable', 'throttled', 'denied', 'hang'] as const;
const SINGLE_FAULTS = [
  ...ERRORS,
  'rejected',
  'lost-response',
  'lost-response',
  'partial',
  'late',
  'late',
  'corrupt',
] as const;
const OPERATIONS = ['put', 'get', 'list', 'delete'] as const;

/** Requests fail for a while: those of one broker or of all, of one kind or of all. */
interface Outage {
  readonly do: 'store outage';
  readonly fault: (typeof ERRORS)[number];
  readonly host?: string;
  readonly operation?: StoreOperation;
  readonly forMs: number;
}

/** Options of `ObjectStoreFaults`. */
export interface ObjectStoreFaultsOptions {
  readonly world: World;
  readonly service: MemoryObjectService;
  /** Called with each request of a broker, before it takes effect. */
  onRequest(host: string, request: StoreRequest): void;
}

/**
 * Gives each broker its view of the object store: with latency, and between `start` and `heal` with outages, errors, lost
 * responses, late effects, and uploads and downloads that succeed with a flipped bit.
 */
export class ObjectStoreFaults {
  /** `remote.log.delete.delay.ms`. Every request takes effect within that time, if at all. */
  readonly deleteDelayMs: number;
  readonly #random: SeededRandom;
  readonly #stream: ChoiceStream<Outage>;
  readonly #latencyMsMax: number;
  readonly #outages = new Set<Outage>();
  readonly #hosts = new Set<string>();
  /** The fraction of requests that have a fault of their own. */
  #rate = 0;

  constructor(private readonly options: ObjectStoreFaultsOptions) {
    const { random, choices } = options.world;
    this.#random = random.fork('object store');
    this.#stream = choices.stream('object store');
    this.#latencyMsMax = choices.setting('store latency ms', pickOne(this.#random, [2, 10, 40]), [2]);
    this.deleteDelayMs = choices.setting('delete delay ms', pickOne(this.#random, [300, 1_500]), [300]);
  }

  /** Returns the store of one broker process. */
  open(host: string, { platform, isAlive }: ProcessIncarnation): ObjectStore {
    this.#hosts.add(host);
    const store = this.options.service.open(STORE_URL, {
      timers: platform.timers,
      timeoutMs: STORE_TIMEOUT_MS,
      behavior: (request) => (isAlive() ? this.#behaviorOf(host, request) : { fault: 'hang' }),
    });
    return withMethods(store, {
      get: async (key, ...rest) => this.#downloaded(key, await store.get(key, ...rest)),
      getRange: async (key, ...rest) => this.#downloaded(key, await store.getRange(key, ...rest)),
    });
  }

  start(): void {
    const { choices } = this.options.world;
    this.#rate = choices.setting('store fault rate', pickOne(this.#random, [0, 0.02, 0.05, 0.15]), [0]);
    if (this.#random.chance(0.6) || this.#stream.isScripted) void this.#run();
  }

  beginOutage(outage: Outage): void {
    this.#outages.add(outage);
    this.options.world.time.timers.after(outage.forMs, () => this.#outages.delete(outage));
  }

  /** Ends the faults. Late requests still take effect. */
  heal(): void {
    this.#rate = 0;
    this.#stream.end();
    this.#outages.clear();
  }

  async #run(): Promise<void> {
    const { world } = this.options;
    const random = this.#random.fork('outages');
    for (;;) {
      const outage = await this.#stream.next(
        () => random.below(6_000),
        () => ({
          do: 'store outage',
          fault: pickOne(random, ERRORS),
          ...(random.chance(0.4) && { host: pickOne(random, [...this.#hosts]) }),
          ...(random.chance(0.4) && { operation: pickOne(random, OPERATIONS) }),
          forMs: random.below(OUTAGE_MS_MAX),
        }),
      );
      if (outage === undefined) return;
      world.mark('the store had an outage');
      this.beginOutage(outage);
    }
  }

  #behaviorOf(host: string, request: StoreRequest): StoreBehavior {
    const { world } = this.options;
    const latencyMs = 0.5 + this.#random.fraction() * this.#latencyMsMax;
    const fault = this.#faultOf(host, request, latencyMs);
    world.logger.debug('object store request', { host, operation: request.operation, keys: request.keys, fault });
    this.options.onRequest(host, request);
    return { latencyMs, ...(fault && { fault }) };
  }

  #faultOf(host: string, { operation, keys: [key = ''] }: StoreRequest, latencyMs: number): StoreFault | undefined {
    const { world, service } = this.options;
    for (const outage of this.#outages) {
      if ((outage.host ?? host) === host && (outage.operation ?? operation) === operation) return outage.fault;
    }
    if (!this.#random.chance(this.#rate)) return undefined;
    const fault = pickOne(this.#random, SINGLE_FAULTS);
    if (fault === 'late') {
      if (operation === 'put' || operation === 'delete') world.mark(`a ${operation} took effect late`);
      return { landsAfterMs: this.#random.fraction() * (this.deleteDelayMs - latencyMs) };
    }
    if (fault !== 'corrupt') return fault;
    if (operation !== 'put' || !mayBeCorrupted(key)) return undefined;
    // The request takes effect after half of its latency.
    world.time.timers.after(latencyMs * 0.6, () => {
      const size = service.objects.get(`${STORE_URL}/${key}`)?.length;
      if (size === undefined || size === 0) return;
      world.mark('an upload was stored with a flipped bit');
      service.corrupt(`${STORE_URL}/${key}`, this.#random.below(size));
    });
    return undefined;
  }

  #downloaded(key: string, result: StoreResult<Buffer>): StoreResult<Buffer> {
    const bytes = result.ok && mayBeCorrupted(key) ? result.value : undefined;
    if (bytes === undefined || bytes.length === 0 || !this.#random.chance(this.#rate / 4)) return result;
    this.options.world.mark('a download had a flipped bit');
    const position = this.#random.below(bytes.length);
    bytes.writeUInt8(bytes.readUInt8(position) ^ 1, position);
    return result;
  }
}

/** Whether a key is that of a remote log's object, a backup segment or a recovery point. */
function mayBeCorrupted(key: string): boolean {
  return [TOPICS_PREFIX, 'compacted/', POINTS_PREFIX].some((prefix) => key.startsWith(prefix));
}
