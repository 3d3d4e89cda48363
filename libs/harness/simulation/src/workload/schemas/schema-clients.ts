import { sleep } from '@milena/platform';
import type { SeededRandom } from '@milena/platform/testing';
import type { RegistryOperations } from '@milena/schema-registry-server';
import type { RegistryResult } from '@milena/schemas';
import { pickOne } from '../../faults/pick-one';
import type { RegistryNode } from '../../nodes/registry-node';
import type { World } from '../../world';
import { fakeSchema, generationOf } from './fake-schema-engine';
import { SchemaHistory, type KnownSubject } from './schema-history';

const CLIENTS = 6;
const PAUSE_MS_MAX = 300;
/** After this time a client stops waiting. The operation goes on, and its response is still checked. */
const CALL_TIMEOUT_MS = 1_500;
/** The subject to which all clients add versions. */
const CHAIN = 'chain';
const CALLER = { principal: 'User:simulation', remoteAddress: 'outside:1' };

const isNotFound = (result: RegistryResult<unknown>) => !result.ok && result.error.code === 'RESOURCE_NOT_FOUND';

export interface SchemaClientsOptions {
  readonly world: World;
  readonly registries: readonly RegistryNode[];
  /** Whether a lookup must see all acknowledged changes now. */
  readonly hasFreshReads: () => boolean;
}

/** Clients that register, import, read and delete schemas, each call at a random instance. */
export class SchemaClients {
  readonly history: SchemaHistory;
  readonly #random: SeededRandom;
  /** In half of the runs one instance gets only lookups, so that no failed write makes it leave a deposed leader. */
  readonly #readOnly: RegistryNode | undefined;
  #names = 0;
  #isStopped = false;

  constructor(private readonly options: SchemaClientsOptions) {
    this.history = new SchemaHistory(options.world);
    this.#random = options.world.random.fork('schema clients');
    const hasReadOnly = options.world.choices.setting('read-only registry', this.#random.chance(0.5), [false]);
    this.#readOnly = hasReadOnly ? options.registries.at(-1) : undefined;
  }

  start(): void {
    for (let client = 0; client < CLIENTS; client += 1) void this.#run();
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Registers a schema at an instance, and repeats that until it is acknowledged. */
  async registerAt(node: RegistryNode): Promise<KnownSubject> {
    let known: KnownSubject | undefined;
    await this.#repeat(node, async (registry) => (known = await this.#addSubject(registry, undefined)) !== undefined);
    return known!;
  }

  /** Deletes a subject permanently, and then changes a config, so that the deletion is no longer in the active segment. */
  async deleteAt(node: RegistryNode, known: KnownSubject): Promise<void> {
    await this.#repeat(node, async (registry) => (await this.#delete(registry, known), known.state === 'deleted'));
    await sleep(this.options.world.time.timers, CALL_TIMEOUT_MS);
    const update = { subject: known.subject, update: { level: 'NONE' }, validateOnly: false } as const;
    await this.#repeat(node, async (registry) => (await registry.updateConfig(update, CALLER)).ok);
  }

  /** Checks everything that was acknowledged at an instance. Resolves when the instance has responded to all of it. */
  async verifyAt(node: RegistryNode): Promise<void> {
    const deleted = new Set(this.history.subjects.filter(({ state }) => state === 'deleted'));
    await this.#repeat(node, async (registry) => (await this.#readLatest(registry, node)) !== undefined);
    const versions = [...this.history.chain.keys()].map((version) =>
      this.#repeat(node, async (registry) => {
        const found = await registry.getVersion({ subject: CHAIN, version, includeDeleted: false }, CALLER);
        if (found.ok) this.#sawVersion(version, found.value.schema);
        return found.ok;
      }),
    );
    const subjects = this.history.subjects.map((known) =>
      this.#repeat(node, (registry) => this.#read(registry, node, known, deleted.has(known))),
    );
    await Promise.all([...versions, ...subjects]);
  }

  async #run(): Promise<void> {
    const { world, registries } = this.options;
    while (!this.#isStopped) {
      const node = pickOne(this.#random, registries);
      const { operations } = node;
      if (operations !== undefined)
        await Promise.race([this.#act(operations, node), sleep(world.time.timers, CALL_TIMEOUT_MS)]);
      await sleep(world.time.timers, this.#random.below(PAUSE_MS_MAX));
    }
  }

  async #act(registry: RegistryOperations, node: RegistryNode): Promise<unknown> {
    const { subjects, highestId } = this.history;
    const draw = node === this.#readOnly ? 1 : this.#random.fraction();
    if (draw < 0.2) return this.#addVersion(registry, node);
    if (draw < 0.4 || subjects.length === 0) return this.#addSubject(registry, undefined);
    // The id is often taken, was taken by a deleted schema, or is the one that another instance is about to issue.
    if (draw < 0.5) return this.#addSubject(registry, Math.max(1, highestId - 3 + this.#random.below(7)));
    const known = pickOne(this.#random, this.#random.chance(0.6) ? subjects.slice(-2) : subjects);
    return draw < 0.65 ? this.#delete(registry, known) : this.#read(registry, node, known);
  }

  async #addSubject(registry: RegistryOperations, id: number | undefined): Promise<KnownSubject | undefined> {
    const subject = `subject-${(this.#names += 1)}`;
    const text = fakeSchema(subject, 1);
    const mode = { subject, mode: 'IMPORT', force: false, validateOnly: false } as const;
    if (id !== undefined && !(await registry.updateMode(mode, CALLER)).ok) return undefined;
    const registered = await this.#register(registry, { subject, text, id });
    if (!registered.ok) return undefined;
    if (id !== undefined) this.options.world.mark('a schema was imported');
    const known: KnownSubject = { subject, id: registered.value.id, text, state: 'live' };
    this.history.sawSchema(known.id, text);
    this.history.subjects.push(known);
    return known;
  }

  async #addVersion(registry: RegistryOperations, node: RegistryNode): Promise<void> {
    const latest = await this.#readLatest(registry, node);
    if (latest === undefined) return;
    const text = fakeSchema(`version-${(this.#names += 1)}`, latest + 1);
    const registered = await this.#register(registry, { subject: CHAIN, text, id: undefined });
    if (registered.ok) this.#sawVersion(registered.value.version, { id: registered.value.id, text });
    else if (registered.error.errorCode === 409) this.options.world.mark('a concurrent version was rejected');
  }

  #register(
    registry: RegistryOperations,
    { subject, text, id }: { subject: string; text: string; id: number | undefined },
  ) {
    const schema = { type: 'AVRO', text, references: [] } as const;
    return registry.registerSchema(
      { subject, schema, id, version: undefined, normalize: false, validateOnly: false },
      CALLER,
    );
  }

  async #delete(registry: RegistryOperations, known: KnownSubject): Promise<void> {
    const deletion = { subject: known.subject, version: undefined, validateOnly: false };
    const soft = await registry.deleteVersions({ ...deletion, permanent: false }, CALLER);
    if (!soft.ok && !isNotFound(soft)) return;
    if (known.state === 'live') known.state = 'deleting';
    if ((await registry.deleteVersions({ ...deletion, permanent: true }, CALLER)).ok) known.state = 'deleted';
  }

  /** Returns the latest version of the shared subject: 0 if it has none, and undefined if the instance is unavailable. */
  async #readLatest(registry: RegistryOperations, { host }: RegistryNode): Promise<number | undefined> {
    const known = this.options.hasFreshReads() ? this.history.latestVersion : 0;
    const latest = await registry.getVersion({ subject: CHAIN, version: 'latest', includeDeleted: false }, CALLER);
    if (!latest.ok && !isNotFound(latest)) return undefined;
    const version = latest.ok ? latest.value.version : 0;
    this.history.checkLatest(host, { version, known });
    if (latest.ok) this.#sawVersion(version, latest.value.schema);
    return version;
  }

  /**
   * Reads a schema by its id, and then its subject. Returns false if the instance is unavailable. A lookup that finds an id
   * responds from memory, so it must fail only if the instance has read the topic since the deletion (`knowsDeletion`).
   */
  async #read(
    registry: RegistryOperations,
    { host }: RegistryNode,
    known: KnownSubject,
    knowsDeletion = false,
  ): Promise<boolean> {
    const before = known.state;
    const isChecked = this.options.hasFreshReads();
    const schema = await registry.getSchema({ id: known.id }, CALLER);
    if (!schema.ok && !isNotFound(schema)) return false;
    if (schema.ok) this.history.sawSchema(known.id, schema.value.text);
    if (schema.ok ? knowsDeletion : isChecked) this.history.checkPresence(host, known, before, schema.ok);
    const versions = await registry.listVersions({ subject: known.subject, deleted: 'include' }, CALLER);
    if (!versions.ok && !isNotFound(versions)) return false;
    if (isChecked) this.history.checkPresence(host, known, before, versions.ok);
    return true;
  }

  #sawVersion(version: number, { id, text }: { id: number; text: string }): void {
    this.history.sawSchema(id, text);
    this.history.sawVersion({ version, generation: generationOf(text), text });
  }

  async #repeat(node: RegistryNode, attempt: (registry: RegistryOperations) => Promise<boolean>): Promise<void> {
    while (node.operations === undefined || !(await attempt(node.operations)))
      await sleep(this.options.world.time.timers, 100);
  }
}
