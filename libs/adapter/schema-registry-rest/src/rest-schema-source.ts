import type { RequestOptions } from 'node:https';
import {
  failure,
  SCHEMA_IMPORTS_MAX,
  SCHEMA_TYPES,
  success,
  type Result,
  type SchemaImport,
  type SchemaReference,
  type SchemaType,
} from '@milena/model';
import type { FoundSchema, SchemaLocator, SharedSchemaSource } from '@milena/platform';
import { httpGet, type ByteBudget } from './http-get';

const LOOKUP_BYTES_MAX = 8 * 1024 * 1024;

/** The address of a registry's REST API, and how to connect to it. */
export interface RestRegistry {
  /** An `http:` or `https:` URL, which may have a path, and a user and password. */
  readonly url: string;
  /** `user:password` for HTTP Basic authentication. */
  readonly basicUserInfo?: string | undefined;
  readonly bearerToken?: string | undefined;
  /** The trusted CA certificates in PEM; undefined for those of Node.js. */
  readonly ca?: string | undefined;
  /** Timeout of a lookup, including its references. */
  readonly timeoutMs: number;
}

interface RestSchema {
  readonly id: number | undefined;
  readonly type: SchemaType;
  readonly text: string;
  readonly references: readonly SchemaReference[];
}

type Response = Awaited<ReturnType<typeof httpGet>>;
type Get = (locator: SchemaLocator, options?: { readonly isReference: boolean }) => Promise<Result<RestSchema>>;

/** Creates a source that reads from a registry's REST API. Fails with INVALID_CONFIG if the URL is invalid. */
export function createRestSchemaSource(registry: RestRegistry): Result<SharedSchemaSource> {
  const { basicUserInfo, bearerToken, ca, timeoutMs } = registry;
  const base = URL.canParse(registry.url) ? new URL(registry.url) : undefined;
  if (base === undefined || !/^https?:$/.test(base.protocol) || base.host.includes(','))
    return failure('INVALID_CONFIG', 'must be one URL that begins with http:// or https://');
  const connection: RequestOptions = {
    headers: { accept: 'application/vnd.schemaregistry.v1+json, application/json' },
    ...(basicUserInfo && { auth: basicUserInfo }),
    ...(ca && { ca, allowPartialTrustChain: true }),
  };
  if (bearerToken) Object.assign(connection.headers ?? {}, { authorization: `Bearer ${bearerToken}` });
  const name = `the schema registry at ${base.host}`;
  return success(async (wanted, mayRead) => {
    const signal = AbortSignal.timeout(timeoutMs);
    const budget: ByteBudget = { remaining: LOOKUP_BYTES_MAX };
    const get = async (locator: SchemaLocator, suffix: string): Promise<Result<string>> => {
      // A path in the options is sent as it is. In a URL, the subject `..` would leave the API's path.
      const path = base.pathname.replace(/\/$/, '') + pathOf(locator) + suffix;
      try {
        return bodyOf(await httpGet(base, { ...connection, path, signal }, budget), name, locator);
      } catch (error) {
        if (signal.aborted) return failure('REQUEST_TIMED_OUT', `${name} did not respond within ${timeoutMs} ms`);
        return failure('NETWORK_EXCEPTION', `failed to reach ${name}: ${(error as NodeJS.ErrnoException).code}`);
      }
    };
    if (mayRead !== undefined && !('guid' in wanted)) {
      const subjects =
        'id' in wanted ? subjectsIn(await get(wanted, '/versions?deleted=true')) : success([wanted.subject]);
      if (!subjects.ok) return subjects;
      if (!subjects.value.some((subject) => mayRead(subject)))
        return failure('CLUSTER_AUTHORIZATION_FAILED', `the caller needs READ on a subject to use ${describe(wanted)}`);
    }
    return withImports(wanted, async (locator, options) => {
      const body = await get(locator, options?.isReference ? '?deleted=true' : '');
      if (!body.ok) return body;
      const parsed = parseSchema(body.value, locator);
      return parsed === undefined ? failure('NETWORK_EXCEPTION', `${name} did not return a schema`) : success(parsed);
    });
  });
}

/** The subjects in the list of a schema's versions. A malformed list has none. */
function subjectsIn(body: Result<string>): Result<readonly string[]> {
  if (!body.ok) return body;
  try {
    const versions = JSON.parse(body.value) as readonly Record<string, unknown>[];
    return success(versions.flatMap(({ subject }) => (typeof subject === 'string' ? [subject] : [])));
  } catch {
    return success([]);
  }
}

async function withImports(locator: SchemaLocator, get: Get): Promise<Result<FoundSchema>> {
  const imports: SchemaImport[] = [];
  const seen = new Set<string>();
  const addImports = async ({ references }: RestSchema): Promise<Result<null>> => {
    for (const { name, subject, version } of references) {
      if (seen.has(name)) continue;
      if (seen.add(name).size > SCHEMA_IMPORTS_MAX)
        return failure('INVALID_REQUEST', `${describe(locator)} has more than ${SCHEMA_IMPORTS_MAX} references`);
      const referenced = await get({ subject, version }, { isReference: true });
      if (!referenced.ok) return referenced;
      const added = await addImports(referenced.value);
      if (!added.ok) return added;
      imports.push({ name, text: referenced.value.text });
    }
    return success(null);
  };
  const found = await get(locator);
  if (!found.ok) return found;
  const added = await addImports(found.value);
  const { id, type, text } = found.value;
  return added.ok ? success({ id, type, text, imports }) : added;
}

function pathOf(locator: SchemaLocator): string {
  if ('id' in locator) return `/schemas/ids/${locator.id}`;
  if ('guid' in locator) return `/schemas/guids/${locator.guid}`;
  // The round trip replaces a lone surrogate, which cannot be percent-encoded.
  return `/subjects/${encodeURIComponent(Buffer.from(locator.subject).toString())}/versions/${locator.version}`;
}

function describe(locator: SchemaLocator): string {
  if ('id' in locator) return `schema id ${locator.id}`;
  if ('guid' in locator) return `schema GUID ${locator.guid}`;
  return `${locator.version === 'latest' ? '' : `version ${locator.version} of `}subject '${locator.subject}'`;
}

function bodyOf({ status, location, body }: Response, registry: string, locator: SchemaLocator): Result<string> {
  const schema = describe(locator);
  if (status === 404) return failure('RESOURCE_NOT_FOUND', `${registry} does not have ${schema}`);
  if (status === 401) return failure('SASL_AUTHENTICATION_FAILED', `${registry} requires valid credentials`);
  if (status === 403) return failure('CLUSTER_AUTHORIZATION_FAILED', `${registry} denies access to ${schema}`);
  if (status === 400 || status === 422) return failure('INVALID_REQUEST', `${registry} rejects ${schema} as invalid`);
  if (status >= 300 && status < 400 && location !== undefined) {
    // Following it would send the credentials to an address that the operator has not named.
    const target = location.replace(/[?#].*/, '').slice(0, 200);
    return failure('NETWORK_EXCEPTION', `${registry} redirects to ${target}; configure the URL that it has moved to`);
  }
  if (status !== 200) return failure('NETWORK_EXCEPTION', `${registry} responded with HTTP status ${status}`);
  if (body === undefined) return failure('INVALID_REQUEST', `${schema} exceeds ${LOOKUP_BYTES_MAX} bytes`);
  return success(body);
}

function parseSchema(body: string, locator: SchemaLocator): RestSchema | undefined {
  try {
    const fields = JSON.parse(body) as Record<string, unknown>;
    const type = SCHEMA_TYPES.find((each) => each === (fields['schemaType'] ?? 'AVRO'));
    const text = fields['schema'];
    const references = fields['references'] ?? [];
    if (type === undefined || typeof text !== 'string') return undefined;
    if (!Array.isArray(references) || !references.every(isReference)) return undefined;
    if (!('subject' in locator)) return { id: 'id' in locator ? locator.id : undefined, type, text, references };
    const { id } = fields;
    return typeof id === 'number' && id === (id | 0) ? { id, type, text, references } : undefined;
  } catch {
    return undefined;
  }
}

function isReference(value: unknown): value is SchemaReference {
  const { name, subject, version } = (value ?? {}) as Record<string, unknown>;
  return typeof name === 'string' && typeof subject === 'string' && Number.isInteger(version);
}
