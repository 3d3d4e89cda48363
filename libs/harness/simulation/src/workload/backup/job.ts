import type { MetadataImage } from '@milena/metadata';
import type { Endpoint, TopicPartition } from '@milena/model';
import type { Write, WriteHistory } from '../../checkers/backup/write-history';
import type { ChoiceStream } from '../../choices/choice-stream';
import type { KafkaClient } from '../../clients/kafka-client';
import { pickOne } from '../../faults/pick-one';
import type { World } from '../../world';
import type { Worker } from '../worker';
import { INPUT, STATE } from './backup-topics';

/** Many keys stay deleted until compaction has removed their tombstones. */
const KEYS = 6;

/** One output of a step. The partition is an index into the job's current partitions. */
interface Output {
  readonly partition: number;
  readonly key: number;
  readonly deletes: boolean;
}

/** Consumes the acknowledged inputs, writes outputs, and commits. */
export interface Step {
  readonly do: 'process';
  readonly outputs: readonly Output[];
  /** For a transaction: whether it is aborted, and how long it stays open after its last write. */
  readonly aborts: boolean;
  readonly openMs: number;
}

/** What all jobs have. */
export interface JobOptions {
  readonly world: World;
  readonly client: KafkaClient;
  readonly bootstrap: readonly Endpoint[];
  readonly history: WriteHistory;
  /** The group id, and the transactional id. */
  readonly name: string;
  /** Returns the latest committed metadata image. */
  readonly image: () => MetadataImage;
  /** Returns the partitions that the job may write to now. */
  readonly partitions: () => readonly TopicPartition[];
}

/** The outputs of a step, and the offset to commit after them. */
export interface StepResult {
  readonly records: readonly Pick<Write, 'topic' | 'partition' | 'key' | 'value' | 'job'>[];
  readonly position: number;
}

/** A job that writes outputs, and then commits the offset of its inputs. It takes them from the history, without a fetch. */
export class Job implements Worker {
  readonly #stream: ChoiceStream<Step>;
  #count = 0;

  constructor(
    private readonly options: JobOptions,
    private readonly deliver: (result: StepResult, step: Step) => Promise<void>,
  ) {
    this.#stream = options.world.choices.stream(options.name);
  }

  async run(): Promise<void> {
    const { world, name } = this.options;
    const random = world.random.fork(`job ${name}`);
    const output = (): Output => ({
      partition: random.below(60),
      key: random.below(KEYS),
      deletes: random.chance(0.4),
    });
    for (;;) {
      const step = await this.#stream.next(
        () => random.below(400),
        () => ({
          do: 'process',
          outputs: Array.from({ length: 1 + random.below(2) }, output),
          aborts: random.chance(0.3),
          openMs: pickOne(random, [0, 0, 50, 300]),
        }),
      );
      if (step === undefined) return;
      await this.deliver(this.#process(step), step);
    }
  }

  stop(): void {
    this.#stream.end();
  }

  #process({ outputs }: Step): StepResult {
    const { history, name } = this.options;
    const position = (history.writesTo(INPUT).findLast(({ offset }) => offset !== undefined)?.offset ?? -1) + 1;
    const partitions = this.options.partitions();
    const records = outputs.flatMap(({ partition, key, deletes }) => {
      const target = partitions[partition % partitions.length];
      if (target === undefined) return [];
      this.#count += 1;
      const isTombstone = deletes && target.topic.startsWith(STATE);
      const value = isTombstone ? null : `${name}:${this.#count}`;
      return [{ ...target, key: `${name}/${key}`, value, job: { group: name, position } }];
    });
    return { records, position };
  }
}
