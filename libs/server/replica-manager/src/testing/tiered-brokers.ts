import { invariant, offset, type RemoteLogState } from '@milena/model';
import { TOPIC, type ClusterFixtureOptions } from './cluster-fixture';
import { TieredFixture } from './tiered-fixture';
import { replicaOn } from './transactional-writes';

/** A topic config with which brokers delete each segment that is uploaded. */
export const NO_LOCAL_RETENTION = { 'local.retention.bytes': '1' };
/** Brokers whose new replicas copy all that the leader has on its disk. */
export const FULL_COPY = { config: { 'follower.fetch.last.tiered.offset.enable': 'false' } };
/** Brokers whose new replicas start at the remote end. */
export const TAIL_ONLY = { config: { 'follower.fetch.last.tiered.offset.enable': 'true' } };

/** Test fixture: a `TieredFixture` with the steps that the specs of tiering share. */
export class Brokers extends TieredFixture {
  /** The log start offset, local log start offset and log end offset of a replica. */
  offsets(id: number): readonly number[] {
    const { logStartOffset, localLogStartOffset, logEndOffset } = replicaOn(this, id).log;
    return [logStartOffset, localLogStartOffset, logEndOffset];
  }

  /** Produces one batch per value to the leader. */
  async write(...values: string[]): Promise<void> {
    for (const value of values) {
      const { error } = await this.produced(this.partition.leader, [value]);
      invariant(error === 'NONE', 'the leader must accept the record', { error });
    }
  }

  roll(...ids: number[]): void {
    for (const id of ids) replicaOn(this, id).log.roll();
  }

  async elect(leader: number, isr = [leader]): Promise<void> {
    this.changePartition({ leader, isr });
    await this.time.advance(1_000);
  }

  async loseDisk(id: number): Promise<void> {
    this.kill(id);
    this.replaceDisk(id);
    await this.start(id);
  }

  async reassign(target: readonly number[]): Promise<void> {
    this.controller.reassign(TOPIC.name, target);
    await this.time.advance(3_000);
  }

  /** Commits a remote log that ends at `end`, as if a leader with more records had uploaded them. */
  extendRemoteLog(end: number, change: Partial<RemoteLogState> = {}): Promise<void> {
    const [point] = this.store.points.values();
    invariant(point !== undefined, 'a segment must have been uploaded');
    this.store.points.set(end, { ...point, endOffset: offset(end) });
    return this.commit({ endOffset: offset(end), ...change });
  }

  /** Changes the remote log that broker 1 knows, without applying that to its log. */
  pretend(change: Partial<RemoteLogState> | undefined): void {
    replicaOn(this, 1).tiering.committed = change && this.remoteLog && { ...this.remoteLog, ...change };
  }

  get downloads(): readonly string[] {
    return this.store.requests.filter((each) => each.startsWith('point'));
  }

  /** The messages that a broker has logged at a level. */
  logged(id: number, level: string): readonly string[] {
    return this.broker(id).logger.lines.flatMap((line) => (line.level === level ? line.message : []));
  }

  applyRetention(...ids: number[]): Promise<void> {
    for (const id of ids) this.broker(id).server.replicas().checkFreeSpace();
    return this.time.advance(1_000);
  }
}

/** Starts three brokers, of which 1 leads the topic and 2 follows. */
export async function setUp(config: Record<string, string> = {}, options?: ClusterFixtureOptions): Promise<Brokers> {
  const brokers = new Brokers(options);
  await brokers.start(1, 2, 3);
  await brokers.createTieredTopic([1, 2], config);
  return brokers;
}

/** Like `setUp`, with the offsets 0..2 in the remote log and offset 3 in the active segments. */
export async function withUpload(
  config: Record<string, string> = {},
  options?: ClusterFixtureOptions,
): Promise<Brokers> {
  const brokers = await setUp(config, options);
  await brokers.produced(1, ['a'], { producer: { id: 5, sequence: 0 } });
  await brokers.write('b', 'c');
  brokers.roll(1, 2);
  await brokers.write('d');
  await brokers.upload();
  return brokers;
}
