import { topicPartitionName, type TopicPartition } from '@milena/model';
import type { SeededRandom } from '@milena/platform/testing';
import { BATCH_HEADER_BYTES, batchesOf } from '@milena/record-batch';
import type { ChoiceStream } from '../choices/choice-stream';
import type { BrokerNode } from '../nodes/broker-node';
import { contentOf } from '../read-log';
import type { World } from '../world';

/** Size of the fields that the CRC does not cover: base offset, length, leader epoch and magic. */
const UNCHECKED_BYTES = 17;
const BASE_OFFSET_BYTES = 8;
const PAUSE_MS_MAX = 200;

/** Flips bit number `bit` of the batch at `baseOffset`, in a broker's replica of a partition. */
interface Flip {
  readonly do: 'flip bit';
  readonly host: string;
  readonly partition: number;
  readonly baseOffset: number;
  readonly bit: number;
}

/** A committed batch in a closed, fsynced segment. */
interface StoredBatch {
  readonly path: string;
  readonly position: number;
  readonly bytes: Buffer;
}

/** Options of `BitRot`. */
export interface BitRotOptions {
  readonly world: World;
  readonly brokers: readonly BrokerNode[];
  /** Partitions that are neither compacted nor reassigned, so that a repair restores a file byte for byte. */
  readonly partitions: readonly TopicPartition[];
}

/** Flips bits in closed segments of leaders and followers. One replica of each batch always stays intact. */
export class BitRot {
  /** Number of bits flipped so far. */
  flips = 0;
  /** The content of each segment before its first flip, by broker and path. */
  readonly #originals = new Map<BrokerNode, Map<string, Buffer>>();
  readonly #random: SeededRandom;
  readonly #stream: ChoiceStream<Flip>;

  constructor(private readonly options: BitRotOptions) {
    this.#random = options.world.random.fork('bit rot');
    this.#stream = options.world.choices.stream<Flip>('bit rot');
    for (const broker of options.brokers) this.#originals.set(broker, new Map());
  }

  async run(): Promise<void> {
    const next = (): Promise<Flip | undefined> =>
      this.#stream.next(
        () => this.#random.below(PAUSE_MS_MAX),
        () => this.#draw(),
      );
    for (let flip = await next(); flip !== undefined; flip = await next()) this.#perform(flip);
  }

  stop(): void {
    this.#stream.end();
  }

  /** The segments, as `host:path`, that differ from what they were before the first flip. */
  corruptSegments(): readonly string[] {
    return [...this.#originals].flatMap(([{ machine, host }, files]) =>
      [...files]
        .filter(([path, bytes]) => !contentOf(machine.disk, path).equals(bytes))
        .map(([path]) => `${host}:${path}`),
    );
  }

  #draw(): Flip | undefined {
    const { brokers, partitions } = this.options;
    const random = this.#random;
    const broker = brokers[random.below(brokers.length)];
    const partition = partitions[random.below(partitions.length)];
    if (broker === undefined || partition === undefined) return undefined;
    const batches = [...this.#batchesOf(broker, partition)];
    const [baseOffset, batch] = batches[random.below(Math.max(1, batches.length))] ?? [];
    if (baseOffset === undefined || batch === undefined) return undefined;
    const bytes = [UNCHECKED_BYTES, BATCH_HEADER_BYTES, batch.bytes.length][random.below(3)] ?? 1;
    const bit = random.below(bytes * 8);
    return { do: 'flip bit', host: broker.host, partition: partition.partition, baseOffset, bit };
  }

  #perform({ host, partition: index, baseOffset, bit }: Flip): void {
    const { world, brokers, partitions } = this.options;
    const victim = brokers.find((each) => each.host === host);
    const partition = partitions[index];
    const batch = victim && partition && this.#batchesOf(victim, partition).get(baseOffset);
    if (victim === undefined || partition === undefined || batch === undefined || bit >= batch.bytes.length * 8) return;
    const isIntactOn = (broker: BrokerNode): boolean => {
      const copy = this.#batchesOf(broker, partition).get(baseOffset);
      if (copy === undefined) return false;
      return contentOf(broker.machine.disk, copy.path).subarray(copy.position).indexOf(copy.bytes) === 0;
    };
    const intact = brokers.filter(isIntactOn);
    if (!intact.includes(victim) || intact.length < 2) return;
    if (bit < BASE_OFFSET_BYTES * 8 && this.#hasMovedNeighbour(victim, partition, batch)) return;
    const { disk } = victim.machine;
    const originals = this.#originals.get(victim);
    if (originals?.has(batch.path) === false) originals.set(batch.path, contentOf(disk, batch.path));
    victim.machine.flipBits(batch.path, batch.position + (bit >> 3), 1 << (bit % 8));
    this.flips += 1;
    world.logger.info('flipped bit', { host, partition: topicPartitionName(partition), baseOffset, bit });
    const isLeader = victim.image()?.topicByName(partition.topic)?.partition(index)?.leader === victim.nodeId;
    world.mark(isLeader ? 'bit rot on a leader' : 'bit rot on a follower');
    if (bit < UNCHECKED_BYTES * 8) world.mark('bit rot outside the CRC');
    if (this.corruptSegments().some((each) => !each.startsWith(`${host}:`))) world.mark('bit rot on several brokers');
  }

  /**
   * Whether an adjacent batch has a flipped base offset. Two such batches can look like the gaps that compaction leaves,
   * which a broker cannot detect (docs/operate/data-corruption.md).
   */
  #hasMovedNeighbour(broker: BrokerNode, partition: TopicPartition, batch: StoredBatch): boolean {
    const content = contentOf(broker.machine.disk, batch.path);
    return [...this.#batchesOf(broker, partition)].some(([baseOffset, { path, position, bytes }]) => {
      const isAdjacent = position + bytes.length === batch.position || position === batch.position + batch.bytes.length;
      return path === batch.path && isAdjacent && content.readBigInt64BE(position) !== BigInt(baseOffset);
    });
  }

  /** The original batches, by base offset, of the segments that no log recovery or truncation will touch. */
  #batchesOf(broker: BrokerNode, partition: TopicPartition): ReadonlyMap<number, StoredBatch> {
    const batches = new Map<number, StoredBatch>();
    const log = broker.replica(partition);
    if (log === undefined) return batches;
    const { disk } = broker.machine;
    const names = disk.list(log.dir);
    // A power failure brings back a marker whose removal was not synced, and recovery then truncates above it.
    const markers = [...names, ...disk.listDurable(log.dir)].filter((name) => name.endsWith('.unsynced'));
    const unsynced = markers.map((name) => parseInt(name, 10));
    const settled = Math.min(log.recoveryPoint, broker.highWatermark(partition) ?? 0, ...unsynced);
    const segments = names.filter((name) => name.endsWith('.log') && parseInt(name, 10) <= settled).slice(0, -1);
    for (const path of segments.map((name) => `${log.dir}/${name}`)) {
      let position = 0;
      for (const { header, bytes } of batchesOf(this.#originals.get(broker)?.get(path) ?? contentOf(disk, path))) {
        batches.set(header.baseOffset, { path, position, bytes });
        position += bytes.length;
      }
    }
    return batches;
  }
}
