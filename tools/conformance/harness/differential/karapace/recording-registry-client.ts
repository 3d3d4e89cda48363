import { expect } from '../../process.ts';
import type { SchemaRequest } from './schemas.ts';

/** The fields that the tools read in a registry's response. A response that is a list or a text has none of them. */
export interface RegistryFields {
  id?: number;
  guid?: string;
  schema?: string;
  schemaType?: string;
  references?: unknown;
  error_code?: number;
}

const GUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

const sortedKeys = (_key: string, value: unknown) =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).sort(([left], [right]) => (left < right ? -1 : 1)))
    : value;

/** A schema's text without what registries format differently: white space, and the order of JSON keys. */
export function withoutLayout(text: string) {
  try {
    return JSON.stringify(JSON.parse(text), sortedKeys);
  } catch {
    return text.replace(/\s+/g, ' ').trim();
  }
}

/** Sends a request to a schema registry, and resolves to the status and the body, which is parsed if it is JSON. */
export async function callRegistry<Body = RegistryFields>(
  url: string,
  method: string,
  path: string,
  body?: object,
): Promise<{ status: number; body: Body }> {
  const headers = { 'content-type': 'application/vnd.schemaregistry.v1+json' };
  const response = await fetch(`${url}${path}`, { method, headers, body: JSON.stringify(body) });
  const text = await response.text();
  try {
    return { status: response.status, body: JSON.parse(text) };
  } catch {
    // A body that is not JSON is returned as text. Only the caller knows which requests have one.
    return { status: response.status, body: text as Body };
  }
}

/** Records the responses of a schema registry in a form that two registries can share. */
export class RecordingRegistryClient {
  readonly url: string | undefined;
  readonly hasGuids: boolean;
  responses = new Map<string, unknown>();
  /** By id, the title of the request that first returned it. One extra id would otherwise shift all later ones. */
  #idNames = new Map<unknown, string>();
  /** The GUID of each id that the registry has returned. */
  #guids = new Map<number, string>();

  /** Without `url`, it sends and records nothing. `hasGuids` requires a GUID with each schema; Karapace has none. */
  constructor(url: string | undefined, { hasGuids = false } = {}) {
    this.url = url;
    this.hasGuids = hasGuids;
  }

  /** Sends `METHOD /path`, and resolves to the body. Messages differ, so it records only codes and verdicts. */
  async send(title: string, request: string, body?: object): Promise<RegistryFields> {
    if (this.url === undefined) return {};
    if (this.responses.has(title)) throw new Error(`two requests have the title '${title}'`);
    const [method, path] = request.split(' ');
    const response = await callRegistry(this.url, method!, path!, body);
    if (this.hasGuids && response.status === 200)
      for (const each of [response.body].flat()) await this.#checkGuid(title, path!, each);
    const named = (id: unknown) => this.#idNames.get(id) ?? this.#idNames.set(id, `id of ${title}`).get(id);
    const normalized = (key: string, value: unknown) => {
      if (key === 'id') return named(value);
      if (key === '' && path === '/schemas/types' && Array.isArray(value)) return value.toSorted();
      if (key === 'messages' || (key === 'guid' && this.hasGuids)) return undefined;
      if (key === '' && path!.endsWith('/referencedby') && Array.isArray(value)) return value.map(named).sort();
      return typeof value === 'string' && (key === 'schema' || key === '') ? withoutLayout(value) : value;
    };
    const recorded: unknown =
      response.status === 200
        ? JSON.parse(JSON.stringify(response.body, normalized))
        : `error ${response.body.error_code ?? response.status}`;
    this.responses.set(title, recorded);
    return response.body;
  }

  /** Checks that a schema in a response has a GUID, which never changes and resolves to the schema's id. */
  async #checkGuid(title: string, path: string, fields: RegistryFields) {
    if (fields.id === undefined && fields.schema === undefined) return;
    const { guid, id = Number(/^\/schemas\/ids\/(\d+)/.exec(path)?.[1]) } = fields;
    expect(guid !== undefined && GUID.test(guid), `${title}: id ${id} has the GUID ${guid}`);
    const earlier = this.#guids.get(id) ?? guid;
    expect(guid === earlier, `${title}: the GUID of id ${id} has changed from ${earlier} to ${guid}`);
    this.#guids.set(id, guid);
    const { body } = await callRegistry<RegistryFields[]>(this.url!, 'GET', `/schemas/guids/${guid}/ids`);
    expect(body[0]?.id === id, `${title}: the GUID of id ${id} resolves to ${JSON.stringify(body)}`);
  }

  register(title: string, subject: string, body: object) {
    return this.send(title, `POST /subjects/${subject}/versions`, body);
  }

  /** Sends a request that must succeed, and does not record it. */
  async prepare(request: string, body: object) {
    const [method, path] = request.split(' ');
    const response = this.url && (await callRegistry(this.url, method!, path!, body));
    if (response && response.status !== 200) throw new Error(`${request}: ${JSON.stringify(response.body)}`);
  }

  /** Registers `old`, and checks whether `next` can read its data and whether it can read that of `next`. */
  async checkPair(title: string, old: SchemaRequest, next: SchemaRequest) {
    const subject = `${old.schemaType ?? 'AVRO'}-${title.replaceAll(' ', '-')}`;
    await this.prepare(`POST /subjects/${subject}/versions`, old);
    for (const compatibility of ['BACKWARD', 'FORWARD']) {
      await this.prepare(`PUT /config/${subject}`, { compatibility });
      await this.send(`${title}, ${compatibility}`, `POST /compatibility/subjects/${subject}/versions/1`, next);
    }
  }

  close() {}
}
