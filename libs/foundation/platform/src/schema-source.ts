import type { ResolvedSchema, Result } from '@milena/model';

/** Names a registered schema: by its id, by its GUID, or by a subject's version. */
export type SchemaLocator =
  | { readonly id: number }
  | { readonly guid: string }
  | { readonly subject: string; readonly version: number | 'latest' };

/** A schema of a registry, with the texts of its references. */
export interface FoundSchema extends ResolvedSchema {
  /** The schema id; undefined if the schema was found by its GUID. */
  readonly id: number | undefined;
}

/**
 * Looks up a schema in a registry. It never rejects, and resolves within a few seconds. It fails with:
 * - RESOURCE_NOT_FOUND if the registry has no such schema.
 * - LISTENER_NOT_FOUND if there is no registry.
 * - CLUSTER_AUTHORIZATION_FAILED if the registry denies the request.
 * - INVALID_REQUEST if this schema cannot be used, for example because it is too large.
 * - any other error if the registry is unavailable.
 */
export type SchemaSource = (locator: SchemaLocator) => Promise<Result<FoundSchema>>;

/**
 * A `SchemaSource` whose credentials are not those of its caller. With `mayRead`, it finds a subject's version, or a schema
 * by id, only if the caller may read one of its subjects. A GUID is a hash of the schema, so no caller can guess one.
 */
export type SharedSchemaSource = (
  locator: SchemaLocator,
  mayRead?: (subject: string) => boolean,
) => Promise<Result<FoundSchema>>;
