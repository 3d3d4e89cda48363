import type { Endpoint } from '@milena/model';
import type { SeededRandom } from '@milena/platform/testing';
import type { Operation } from '@milena/zookeeper';
import { bodyOf, type WriteBody } from '@milena/zookeeper/testing';
import { ClientView, type ZnodeRead, type ZnodeWrite } from '../../checkers/znodes/client-view';
import { SentOrder } from '../../checkers/znodes/sent-order';
import type { ZnodeCheckers } from '../../checkers/znodes/znode-checkers';
import type { ChoiceStream } from '../../choices/choice-stream';
import { ZookeeperSession } from '../../clients/zookeeper-session';
import { pickOne } from '../../faults/pick-one';
import type { World } from '../../world';

/** Only a few paths, one of them a parent, so that clients conflict. */
const PATHS = ['/a', '/a/x', '/a/y', '/b'] as const;
/** The znode whose sequential children form a queue. */
const QUEUE = '/a';
const FLAGS = { ephemeral: 1, numbered: 2 };
const SILENT_MS_MAX = 4_000;

/** An action of a ZooKeeper client. Times are in virtual milliseconds. */
type ClientAction =
  | { readonly do: 'create'; readonly path: string; readonly isEphemeral: boolean }
  /** With `isChecked`, the write is conditional on the version that the client last saw. */
  | { readonly do: 'set'; readonly path: string; readonly isChecked: boolean }
  | { readonly do: 'delete'; readonly path: string }
  | { readonly do: 'join queue'; readonly isEphemeral: boolean }
  /** Deletes the first znode of the queue, according to the client's view. */
  | { readonly do: 'take from queue' }
  | ({ readonly do: 'read'; readonly isSynced: boolean } & ZnodeRead)
  | { readonly do: 'move'; readonly to: string }
  | { readonly do: 'fall silent'; readonly forMs: number }
  | { readonly do: 'end session' };

/** Options of `ZookeeperClient`. */
export interface ZookeeperClientOptions {
  readonly world: World;
  readonly name: string;
  readonly shims: readonly Endpoint[];
  readonly timeoutMs: number;
  readonly meanPauseMs: number;
  readonly checkers: ZnodeCheckers;
}

/**
 * A simulated ZooKeeper application: it creates, writes, reads and watches a few znodes that other clients use too, and
 * pipelines its requests.
 */
export class ZookeeperClient {
  readonly #random: SeededRandom;
  readonly #stream: ChoiceStream<ClientAction>;
  readonly #view: ClientView;
  readonly #session: ZookeeperSession;
  #written = 0;
  /** Number of requests that got a response. */
  acknowledged = 0;

  constructor(private readonly options: ZookeeperClientOptions) {
    const { world, name, checkers } = options;
    this.#random = world.random.fork(`zookeeper client ${name}`);
    this.#stream = world.choices.stream(name);
    this.#view = new ClientView(world, checkers.history, name);
    this.#session = new ZookeeperSession({ ...options, view: this.#view, sessionExpiry: checkers.sessionExpiry });
  }

  /** Runs until stopped. */
  async run(): Promise<void> {
    void this.#session.maintain();
    for (;;) {
      const action = await this.#stream.next(
        () => this.#random.below(2 * this.options.meanPauseMs),
        () => this.#draw(),
      );
      if (action === undefined) return;
      void this.#perform(action);
    }
  }

  stop(): void {
    this.#stream.end();
  }

  /** After healing, syncs and reads every znode. Resolves to false if a request gets no response. */
  async conclude(): Promise<boolean> {
    for (const path of PATHS) {
      const isRead = await this.#read({ of: 'data', path, watch: false }, true);
      if (!isRead) return false;
    }
    return true;
  }

  vanish(): void {
    this.#session.vanish();
  }

  #draw(): ClientAction {
    const random = this.#random;
    const path = pickOne(random, PATHS);
    const choice = random.below(100);
    if (choice < 15) return { do: 'create', path, isEphemeral: random.chance(0.5) };
    if (choice < 30) return { do: 'set', path, isChecked: random.chance(0.5) };
    if (choice < 36) return { do: 'delete', path };
    if (choice < 42) return { do: 'join queue', isEphemeral: random.chance(0.5) };
    if (choice < 48) return { do: 'take from queue' };
    if (choice < 92) {
      const of = pickOne(random, ['existence', 'data', 'children'] as const);
      return { do: 'read', of, path, watch: random.chance(0.5), isSynced: random.chance(0.2) };
    }
    if (choice < 97) return { do: 'move', to: pickOne(random, this.options.shims).host };
    if (choice < 99) return { do: 'fall silent', forMs: random.below(SILENT_MS_MAX) };
    return { do: 'end session' };
  }

  async #perform(action: ClientAction): Promise<void> {
    switch (action.do) {
      case 'create':
        return this.#create(action.path, { isEphemeral: action.isEphemeral, isNumbered: false });
      case 'join queue':
        return this.#create(`${QUEUE}/n-`, { isEphemeral: action.isEphemeral, isNumbered: true });
      case 'take from queue': {
        const { history, zxid } = this.#view;
        const first = history.childrenAt(QUEUE, zxid).find((name) => name.startsWith('n-'));
        return first === undefined ? undefined : this.#delete(`${QUEUE}/${first}`);
      }
      case 'set': {
        const { path, isChecked } = action;
        const { history, zxid } = this.#view;
        const version = isChecked ? (history.at(path, zxid)?.version ?? 0) : -1;
        const data = this.#nextValue();
        return this.#write('setData', bodyOf.data(path, Buffer.from(data), version), {
          kind: 'set',
          path,
          data,
          version,
        });
      }
      case 'delete':
        return this.#delete(action.path);
      case 'read':
        return void (await this.#read(action, action.isSynced));
      case 'move':
        return this.#session.moveTo(action.to);
      case 'fall silent':
        return this.#session.fallSilent(action.forMs);
      case 'end session':
        return this.#session.end();
    }
  }

  #create(path: string, { isEphemeral, isNumbered }: { isEphemeral: boolean; isNumbered: boolean }): Promise<void> {
    const data = this.#nextValue();
    const flags = (isEphemeral ? FLAGS.ephemeral : 0) + (isNumbered ? FLAGS.numbered : 0);
    return this.#write('create', bodyOf.create(path, flags, { data }), { kind: 'create', path, data, isNumbered });
  }

  #delete(path: string): Promise<void> {
    return this.#write('delete', bodyOf.version(path, -1), { kind: 'delete', path });
  }

  async #write(operation: Operation, body: WriteBody, write: ZnodeWrite): Promise<void> {
    const committed = this.#view.history.lastZxid;
    await this.#session.request(operation, body, (reply) => {
      this.acknowledged += 1;
      this.#view.written(write, committed, reply);
    });
  }

  async #read(read: ZnodeRead, isSynced: boolean): Promise<boolean> {
    const { history } = this.#view;
    const committed = isSynced ? history.lastZxid : 0;
    let isReady = !isSynced;
    if (isSynced) {
      const sync = bodyOf.path(read.path);
      await this.#session.request('sync', sync, ({ error }) => (isReady = error === 0));
    }
    if (!isReady) return false;
    const operation = { existence: 'exists', data: 'getData', children: 'getChildren' } as const;
    return this.#session.request(operation[read.of], bodyOf.watchable(read.path, read.watch), (reply) => {
      this.acknowledged += 1;
      this.#view.read(read, committed, reply);
    });
  }

  #nextValue(): string {
    return SentOrder.value(this.options.name, (this.#written += 1));
  }
}
