import type { SchemaIdOrGuid, SchemaImport, SchemaType } from '@milena/model';
import type { TraceContext } from '@milena/platform';
import type {
  CompatibilityLevel,
  ConfigUpdate,
  DeletedFilter,
  Deletion,
  ReferenceInput,
  RegisteredVersion,
  RegistryMode,
  RegistryResult,
  SchemaMetadata,
  StoredSchema,
  SubjectSettings,
  SubjectVersion,
  VersionSelector,
} from '@milena/schemas';

/** The authenticated caller of a registry operation. */
export interface RegistryCaller {
  /** The caller's principal, e.g. `User:alice`. */
  readonly principal: string;
  /** The caller's address, as `host:port`. */
  readonly remoteAddress: string;
  /** The parent of the operation's spans; undefined if the request is not traced. */
  readonly trace?: TraceContext | undefined;
}

/** A schema in a request, and the subject for which it is meant. */
export interface SchemaRequest {
  readonly subject: string;
  readonly schema: {
    readonly type: SchemaType;
    readonly text: string;
    readonly references: readonly ReferenceInput[];
    /** Absent to inherit the metadata of the subject's latest version. */
    readonly metadata?: SchemaMetadata | undefined;
    /** The GUID that an imported schema has in another registry. */
    readonly guid?: string | undefined;
  };
  /** Whether to normalize the schema, also if the subject's config does not require it. */
  readonly normalize: boolean;
}

/** A request for a change. */
export interface ChangeRequest {
  /** If true, the operation returns its result or error, but changes nothing. */
  readonly validateOnly: boolean;
}

/** The verdict of a compatibility check. */
export interface CompatibilityVerdict {
  readonly level: CompatibilityLevel;
  /** One sentence for each difference from the newest incompatible version; empty if the schema is compatible. */
  readonly reasons: readonly string[];
  /** Why `schema.registry.compatibility.strict` would reject a compatible schema, a sentence for each difference. */
  readonly warnings: readonly string[];
}

/** A subject in a list. */
export interface ListedSubject {
  readonly subject: string;
  /** The versions that pass the request's filter, in ascending order. Never empty. */
  readonly versions: readonly SubjectVersion[];
  readonly settings: SubjectSettings;
}

/** The settings of a subject, or the global ones, before and after a change. */
export interface SettingsChange {
  readonly before: SubjectSettings;
  /** With `validateOnly`, equal to `before`. */
  readonly after: SubjectSettings;
}

type Operation<Request, Response> = (request: Request, caller: RegistryCaller) => Promise<RegistryResult<Response>>;

/**
 * The operations of a schema registry, independent of the transport. Each one authorizes its caller, with the ACL on the
 * subject that its description names, before it looks at the subject. Changes are audited. No operation rejects.
 *
 * An operation sees every change that any instance acknowledged before it began, and fails with UNAVAILABLE while the
 * brokers are unreachable. The exceptions are marked "cached": they respond from memory if they find what is requested.
 *
 * A null subject stands for the global settings, which need the ACL on the cluster.
 */
export interface RegistryOperations {
  /** Lists the subjects on which the caller has DESCRIBE, or READ if `withSchemas` is set, sorted by name. Cached if `isStale`. */
  readonly listSubjects: Operation<
    {
      readonly prefix: string;
      readonly deleted: DeletedFilter;
      readonly withSchemas: boolean;
      readonly isStale?: boolean;
    },
    readonly ListedSubject[]
  >;
  /** Lists the versions of a subject in ascending order. Needs DESCRIBE, so the texts must not be passed on. */
  readonly listVersions: Operation<
    { readonly subject: string; readonly deleted: DeletedFilter },
    readonly SubjectVersion[]
  >;
  /** Returns one version. Needs READ. Cached, except for `latest`. */
  readonly getVersion: Operation<
    { readonly subject: string; readonly version: VersionSelector; readonly includeDeleted: boolean },
    SubjectVersion
  >;
  /** Returns the latest version whose metadata has all these properties. Needs READ. */
  readonly getLatestWithMetadata: Operation<
    { readonly subject: string; readonly properties: ReadonlyMap<string, string>; readonly deleted: DeletedFilter },
    SubjectVersion
  >;
  /**
   * Returns the schema with an id or a GUID. Needs READ on one of its subjects, and otherwise fails as for an unknown id.
   * Cached. The schema's `versions` are not filtered by ACLs; use `listVersionsOfSchema`.
   */
  readonly getSchema: Operation<{ readonly id: SchemaIdOrGuid }, StoredSchema>;
  /**
   * Lists the versions that have a schema, in subjects on which the caller has DESCRIBE, sorted by subject and version.
   * Fails as `getSchema` does. Cached if `cached` is set.
   */
  readonly listVersionsOfSchema: Operation<
    { readonly id: number; readonly includeDeleted: boolean; readonly cached: boolean },
    readonly SubjectVersion[]
  >;
  /** Returns the direct and indirect references of a schema that the caller has read. Needs READ on each. Cached. */
  readonly getImports: Operation<{ readonly schema: StoredSchema }, readonly SchemaImport[]>;
  /** Returns the text of a schema that the caller has read; for Protobuf, a FileDescriptorProto in base64. Cached. */
  readonly serializeSchema: Operation<{ readonly schema: StoredSchema }, string>;
  /** Lists the live versions that reference a version, in subjects on which the caller has DESCRIBE. Needs DESCRIBE. */
  readonly listReferrers: Operation<
    { readonly subject: string; readonly version: VersionSelector },
    readonly SubjectVersion[]
  >;
  /** Finds the version of a subject that has a schema. Needs READ, also on the references. Cached. */
  readonly findSchema: Operation<SchemaRequest & { readonly includeDeleted: boolean }, SubjectVersion>;
  /**
   * Checks a schema against one version or, without `version`, as a registration would. Needs READ, also on the
   * references. Every valid schema is compatible with a subject that does not exist.
   */
  readonly checkCompatibility: Operation<
    SchemaRequest & { readonly version: VersionSelector | undefined },
    CompatibilityVerdict
  >;
  /** Adds a schema to a subject. `id` and `version` are for IMPORT mode. Needs WRITE, and READ on the references. */
  readonly registerSchema: Operation<
    SchemaRequest & ChangeRequest & { readonly id: number | undefined; readonly version: number | undefined },
    RegisteredVersion
  >;
  /** Deletes a subject or one version, and returns the deleted versions in ascending order. Needs DELETE. */
  readonly deleteVersions: Operation<Deletion & ChangeRequest, readonly SubjectVersion[]>;
  /** Returns the config and the mode. Needs DESCRIBE_CONFIGS; on a subject, DESCRIBE is sufficient too. */
  readonly getSettings: Operation<{ readonly subject: string | null }, SubjectSettings>;
  /** Changes a config, or deletes it if `update` is null. Needs ALTER_CONFIGS. */
  readonly updateConfig: Operation<
    ChangeRequest & { readonly subject: string | null; readonly update: ConfigUpdate | null },
    SettingsChange
  >;
  /**
   * Sets a mode, or deletes it if `mode` is null. Needs ALTER_CONFIGS. IMPORT also needs it on the cluster, because all
   * subjects share the ids.
   */
  readonly updateMode: Operation<
    ChangeRequest & { readonly subject: string | null; readonly mode: RegistryMode | null; readonly force: boolean },
    SettingsChange
  >;
}
