import { createPartitionsRpc, createTopicsRpc, deleteTopicsRpc } from '@milena/cluster-protocol';
import type { ActiveControllerChannel } from '@milena/controller-client';
import type { MetadataImage } from '@milena/metadata';
import type { ChoiceStream } from '../../choices/choice-stream';
import { pickOne } from '../../faults/pick-one';
import type { World } from '../../world';
import { callController } from '../call-controller';
import type { Worker } from '../worker';
import { OUTPUT, PROTECTED_CONFIGS, STATE } from './backup-topics';

const SHARED = { principal: 'User:simulation', validateOnly: false, timeoutMs: 2_000 };
const PARTITIONS_MAX = 2;

type OperatorAction =
  | { readonly do: 'create topic' | 'add partition'; readonly like: typeof OUTPUT | typeof STATE }
  | { readonly do: 'delete topic' };

/** Options of `BackupOperator`. */
export interface BackupOperatorOptions {
  readonly world: World;
  readonly controllers: ActiveControllerChannel;
  /** The durability configs of all topics. */
  readonly configs: Readonly<Record<string, string>>;
  /** Returns the latest committed metadata image. */
  readonly image: () => MetadataImage;
}

/** Adds partitions, creates protected topics, and deletes those again. It uses no name twice, and retries nothing. */
export class BackupOperator implements Worker {
  /** The topics whose creation was requested. */
  readonly topics: string[] = [];
  readonly #stream: ChoiceStream<OperatorAction>;

  constructor(private readonly options: BackupOperatorOptions) {
    this.#stream = options.world.choices.stream('backup operator');
  }

  async run(): Promise<void> {
    const random = this.options.world.random.fork('backup operator');
    const draw = (): OperatorAction =>
      random.chance(0.25)
        ? { do: 'delete topic' }
        : { do: pickOne(random, ['create topic', 'add partition'] as const), like: pickOne(random, [OUTPUT, STATE]) };
    for (;;) {
      const action = await this.#stream.next(() => random.below(3_000), draw);
      if (action === undefined) return;
      await this.#perform(action);
    }
  }

  stop(): void {
    this.#stream.end();
  }

  #perform(action: OperatorAction): Promise<unknown> {
    const { controllers, image } = this.options;
    switch (action.do) {
      case 'create topic': {
        const name = `${action.like}-${this.topics.length + 1}`;
        this.topics.push(name);
        const all = { ...this.options.configs, ...PROTECTED_CONFIGS[action.like === STATE ? 'compacted' : 'tiered'] };
        const configs = Object.entries(all).map(([key, value]) => ({ name: key, value }));
        const topics = [{ name, configs, partitions: 1, replicationFactor: 3, assignments: [] }];
        return callController(controllers, createTopicsRpc, { ...SHARED, topics });
      }
      case 'add partition': {
        const topics = [{ name: action.like, count: PARTITIONS_MAX, assignments: [] }];
        return callController(controllers, createPartitionsRpc, { ...SHARED, topics });
      }
      case 'delete topic': {
        const [topicId] = this.topics.flatMap((name) => image().topicByName(name)?.id ?? []);
        if (topicId === undefined) return Promise.resolve();
        return callController(controllers, deleteTopicsRpc, { ...SHARED, topics: [{ topicId }] });
      }
    }
  }
}
