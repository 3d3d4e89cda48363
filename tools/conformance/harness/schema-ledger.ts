// A client of several schema registry instances that remembers every response, and reports those that contradict it.

interface Entry {
  name: string;
  subject: string;
  state: 'live' | 'deleting' | 'deleted';
}

/** The fields of the registry's responses that the ledger reads. Each response has some of them. */
interface Registered {
  id: number;
  version: number;
  schema: string;
}

/** Sends a request to one instance. Rejects if there is no response. */
export type Instance = (
  method: string,
  path: string,
  json?: { schema: string },
) => Promise<{ status: number | undefined; body: unknown }>;

/** The subject to which all writers add versions. */
const CHAIN = 'app.chain-value';
/** Every n-th schema is deleted permanently at once, while its id is the highest. */
const DELETED_EVERY = 4;

/** An Avro record whose name tells it from all others. An alias lets it read the record named `previous`. */
const schemaOf = (name: string, previous?: string) =>
  JSON.stringify({ type: 'record', name, ...(previous && { aliases: [previous] }), fields: [] });

export class SchemaLedger {
  /** By id. */
  #schemas = new Map<number, Entry>();
  /** The names of the acknowledged versions of the chain. */
  #chain = new Map<number, string>();
  #latestVersion = 0;
  #count = 0;
  #onViolation;

  constructor(onViolation: (message: string) => void) {
    this.#onViolation = onViolation;
  }

  /** The number of acknowledged registrations. */
  get size() {
    return this.#schemas.size;
  }

  /**
   * Registers a schema in a new subject at `writer`, reads it at `reader`, and sometimes deletes it. Rejects if an instance
   * is unavailable, as do the other methods.
   */
  async addSubject(writer: Instance, reader: Instance) {
    const number = (this.#count += 1);
    const name = `S${number}`;
    const subject = `app.${name}-value`;
    const { id } = (await call(writer, 'POST', `/subjects/${subject}/versions`, { json: { schema: schemaOf(name) } }))!;
    const entry = this.#acknowledged(id, name, subject);
    await this.#checkId(reader, id);
    if (this.size % DELETED_EVERY !== 0) return;
    entry.state = 'deleting';
    // An instance that repeats a deletion after an unknown outcome finds the subject deleted.
    await call(writer, 'DELETE', `/subjects/${subject}`, { orStatus: 404 });
    if (await call(reader, 'DELETE', `/subjects/${subject}?permanent=true`, { orStatus: 404 })) entry.state = 'deleted';
  }

  /**
   * Adds a version that is compatible only with the latest one, so at most one of several concurrent calls may succeed.
   */
  async addVersion(instance: Instance) {
    const acknowledged = this.#latestVersion;
    const latest = await call(instance, 'GET', `/subjects/${CHAIN}/versions/latest`, { orStatus: 404 });
    const version = (latest?.version ?? 0) + 1;
    if (version <= acknowledged)
      this.#onViolation(`the latest version is ${version - 1}, although version ${acknowledged} was acknowledged`);
    const name = `S${(this.#count += 1)}`;
    const previous = latest && nameIn(latest);
    const json = { schema: schemaOf(name, previous) };
    const added = await call(instance, 'POST', `/subjects/${CHAIN}/versions`, { json, orStatus: 409 });
    if (added === undefined) return;
    this.#acknowledged(added.id, name, CHAIN);
    const rival = this.#chain.get(version);
    if (rival !== undefined) this.#onViolation(`${rival} and ${name} were both accepted after version ${version - 1}`);
    this.#chain.set(version, name);
    this.#latestVersion = Math.max(this.#latestVersion, version);
  }

  /** Checks that an instance has every acknowledged schema, and no deleted one. */
  async verify(instance: Instance) {
    // Writers may go on meanwhile.
    const deleted = [...this.#schemas.values()].filter(({ state }) => state === 'deleted');
    const subjects = new Set(await call<string[]>(instance, 'GET', '/subjects?deleted=true'));
    for (const { subject } of deleted)
      if (subjects.has(subject)) this.#onViolation(`the deleted subject ${subject} is back`);
    for (const id of [...this.#schemas.keys()]) await this.#checkId(instance, id);
    for (const [version, name] of [...this.#chain]) {
      const found = await call(instance, 'GET', `/subjects/${CHAIN}/versions/${version}`, { orStatus: 404 });
      if (nameIn(found) !== name) this.#onViolation(`version ${version} was ${name}, and is ${nameIn(found)}`);
    }
  }

  #acknowledged(id: number, name: string, subject: string) {
    const former = this.#schemas.get(id);
    if (former !== undefined) this.#onViolation(`id ${id} was issued for ${former.name} and for ${name}`);
    const entry: Entry = {
      name,
      subject,
      state: 'live',
    };
    this.#schemas.set(id, entry);
    return entry;
  }

  async #checkId(instance: Instance, id: number) {
    const found = nameIn(await call(instance, 'GET', `/schemas/ids/${id}`, { orStatus: 404 }));
    const { name, state } = this.#schemas.get(id) ?? {};
    if (found !== name && (found !== 'missing' || state === 'live'))
      this.#onViolation(`id ${id} was issued for ${name}, and is ${found}`);
  }
}

function nameIn(response: { schema: string } | undefined) {
  if (response === undefined) return 'missing';
  const { name }: { name: string } = JSON.parse(response.schema);
  return name;
}

/** Returns the body of a successful response, and undefined for `orStatus`. */
async function call<Body = Registered>(
  instance: Instance,
  method: string,
  path: string,
  { json, orStatus }: { json?: { schema: string }; orStatus?: number } = {},
) {
  const { status, body } = await instance(method, path, json);
  if (status === orStatus) return undefined;
  if (status !== 200) throw new Error(`${method} ${path} returned ${status}: ${JSON.stringify(body)}`);
  // An instance returns the JSON of any endpoint, so only the caller knows its shape.
  return body as Body;
}
