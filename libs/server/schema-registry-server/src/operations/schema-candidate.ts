import {
  isSameList,
  verbatimForms,
  type Failure,
  type ResolvedSchema,
  type SchemaForms,
  type SchemaKeys,
} from '@milena/model';
import {
  findVersionsWith,
  fingerprint,
  hasSameReferences,
  pinReferences,
  registryFailure,
  registrySuccess,
  requiredComparisons,
  resolveImports,
  settingsOf,
  type Comparison,
  type CompatibilityLevel,
  type RegistryResult,
  type SchemaContent,
  type SchemaState,
  type StoredSchema,
  type SubjectVersion,
} from '@milena/schemas';
import { denial, inSpan, type RegistryCall } from './registry-call';
import type { RegistryContext } from './registry-context';
import type { CompatibilityVerdict, SchemaRequest } from './registry-operations';
import type { Pending } from './registry-store';

/** The most schemas of other subjects that are parsed to find one that differs only in its layout. */
const SIMILAR_SCHEMAS_MAX = 8;
const REASONS_MAX = 50;

/** What the engine has found out about a schema. It is valid for as long as the references resolve to the same texts. */
interface Findings {
  readonly resolved: ResolvedSchema;
  readonly isNormalized: boolean;
  forms?: RegistryResult<SchemaForms>;
  /** The stored schemas that the engine could not parse. */
  readonly unparsable: Set<StoredSchema>;
  readonly verdicts: Record<Comparison['direction'], Map<SubjectVersion, Verdict>>;
}

type Verdict = Omit<CompatibilityVerdict, 'level'>;

/** A request's schema in the form to store, and the stored schemas that equal it apart from their layout. */
interface Matches {
  readonly content: SchemaContent;
  /** The schemas with exactly the same text come first. */
  readonly equalSchemas: readonly StoredSchema[];
}

/** Maps an error of the schema engine. `what` names the schema. */
export function engineFailure({ code, message }: Failure, what = 'Invalid schema'): RegistryResult<never> {
  return code === 'THROTTLING_QUOTA_EXCEEDED'
    ? registryFailure('TOO_MANY_REQUESTS', message)
    : registryFailure('INVALID_SCHEMA', `${what}: ${message}`);
}

/**
 * The schema of one request. Its methods are queries: they return `Pending` until the engine has done the work that the
 * given state requires. The results are memoized, so deciding again after a conflict repeats no work.
 */
export class SchemaCandidate {
  #findings: Findings | undefined;

  constructor(
    private readonly context: RegistryContext,
    private readonly call: RegistryCall,
    private readonly request: SchemaRequest,
  ) {}

  /** Finds the equal schemas: in the request's subject, under `id`, and as far as is cheap in other subjects. */
  matches(state: SchemaState, id: number | undefined): RegistryResult<Matches> | Pending {
    const resolved = this.#resolve(state);
    if (!resolved.ok) return resolved;
    const { findings, content: raw } = resolved.value;
    const isComparable = (schema: StoredSchema) => schema.type === raw.type && hasSameReferences(schema, raw);
    const versions = (state.subjects.get(this.request.subject) ?? []).filter(({ schema }) => isComparable(schema));
    // A live version with the very text needs no parser, which is the usual case of a serializer that starts.
    const sameText = (text: string) => {
      const equalSchemas = versions.flatMap(({ schema }) => (schema.text === text ? [schema] : [])).reverse();
      const wanted = { equalSchemas, metadata: this.request.schema.metadata };
      const live = findVersionsWith(state, this.request.subject, wanted).find(({ deleted }) => !deleted)?.schema;
      return id === undefined && live ? registrySuccess({ content: live, equalSchemas: [live] }) : undefined;
    };
    // Normalization may change the indexes of Protobuf messages.
    const unparsed = this.request.normalize && raw.type === 'PROTOBUF' ? undefined : sameText(raw.text);
    if (unparsed !== undefined) return unparsed;
    const forms = this.#forms(findings, { isImport: id !== undefined });
    if (!forms.ok) {
      // Another registry may have accepted a schema that Milena rejects. Its serializers must still find it.
      const wanted = 'work' in forms ? undefined : fingerprint(raw.text);
      const stored = versions.findLast(({ schema, deleted }) => !deleted && schema.fingerprint === wanted);
      return (stored && sameText(stored.schema.text)) ?? forms;
    }
    const { canonical, normalized, keys } = forms.value;
    // A client that has not requested normalization numbers the messages as its own text does.
    const isNormalized = this.request.normalize || (findings.isNormalized && keys.normalized === keys.sorted);
    const content = { ...raw, text: isNormalized ? normalized : canonical };
    const isEqual = (stored: SchemaKeys): boolean =>
      isNormalized ? stored.sorted === keys.normalized : stored.asWritten === keys.asWritten;
    const parsed = sameText(content.text);
    if (parsed !== undefined) return parsed;
    const similar = [...state.similarTo(content.text), ...state.similarTo(raw.text)].filter(isComparable);
    const named = id === undefined ? undefined : state.schemas.get(id);
    const candidates = new Set([
      ...[...similar, ...versions.map(({ schema }) => schema)].filter(({ text }) => text === content.text),
      ...versions.map(({ schema }) => schema).reverse(),
      ...(named !== undefined && isComparable(named) ? [named] : []),
      ...similar.slice(0, SIMILAR_SCHEMAS_MAX),
    ]);
    const equal = this.#equalAmong([...candidates], content.text, findings, isEqual);
    return equal.ok ? registrySuccess({ content, equalSchemas: equal.value }) : equal;
  }

  /** Checks the schema against `versions`. */
  verdict(
    state: SchemaState,
    level: CompatibilityLevel,
    versions: readonly SubjectVersion[],
  ): RegistryResult<Verdict> | Pending {
    const resolved = this.#resolve(state);
    if (!resolved.ok) return resolved;
    const { findings } = resolved.value;
    const forms = this.#forms(findings, { isImport: false });
    if (!forms.ok) return forms;
    const comparisons = requiredComparisons(level, versions);
    const verdictOf = ({ earlier, direction }: Comparison) => findings.verdicts[direction].get(earlier);
    const missing = comparisons.filter((each) => verdictOf(each) === undefined);
    if (missing.length > 0)
      return { ok: false, work: missing.map((each) => () => this.#compare(state, findings, each)) };
    const ofNewest = (kind: keyof Verdict): string[] => {
      const found = (each: Comparison) => verdictOf(each)?.[kind] ?? [];
      const newest = comparisons.find((each) => found(each).length > 0)?.earlier;
      return [...new Set(comparisons.filter(({ earlier }) => earlier === newest).flatMap(found))];
    };
    const reasons = ofNewest('reasons');
    return registrySuccess({ reasons, warnings: reasons.length === 0 ? ofNewest('warnings') : [] });
  }

  #resolve(state: SchemaState): RegistryResult<{ findings: Findings; content: SchemaContent }> {
    const { subject, schema, normalize } = this.request;
    const guard = (referenced: string) => denial(this.call, 'READ', referenced);
    const references = pinReferences(state, schema.references, guard);
    if (!references.ok) return references;
    const imports = resolveImports(state, references.value, guard);
    if (!imports.ok) return imports;
    const { type, text } = schema;
    const resolved = { type, text, imports: imports.value };
    const isNormalized = normalize || settingsOf(state, subject, this.context.defaultLevel).normalize === true;
    const texts = (of: ResolvedSchema) => of.imports.flatMap((each) => [each.name, each.text]);
    if (this.#findings?.isNormalized !== isNormalized || !isSameList(texts(this.#findings.resolved), texts(resolved)))
      this.#findings = {
        resolved,
        isNormalized,
        unparsable: new Set(),
        verdicts: { backward: new Map(), forward: new Map() },
      };
    return registrySuccess({ findings: this.#findings, content: { type, text, references: references.value } });
  }

  #forms(findings: Findings, { isImport }: { isImport: boolean }): RegistryResult<SchemaForms> | Pending {
    const { resolved } = findings;
    const parse = async () => {
      const forms = await this.#parse(resolved);
      if (!forms.ok && forms.error.code === 'THROTTLING_QUOTA_EXCEEDED') return engineFailure(forms.error);
      findings.forms = forms.ok ? forms : engineFailure(forms.error);
      // A migration must not fail at a schema that is usable but not accepted as new, such as one with a wrong default.
      const isLenient = isImport && !forms.ok && forms.error.code === 'INVALID_REQUEST';
      if (isLenient && (await this.call.engine.compare({ reader: resolved, writer: resolved })).ok)
        findings.forms = registrySuccess(verbatimForms(resolved.text));
      return undefined;
    };
    return findings.forms ?? { ok: false, work: [parse] };
  }

  #parse(schema: ResolvedSchema) {
    return inSpan(this.context.platform, this.call, 'parse schema', () => this.call.engine.parse(schema));
  }

  /** Stored schemas are parsed here, on demand, because another registry may have stored them in another layout. */
  #equalAmong(
    candidates: readonly StoredSchema[],
    text: string,
    findings: Findings,
    isEqual: (stored: SchemaKeys) => boolean,
  ): RegistryResult<readonly StoredSchema[]> | Pending {
    const { storedKeys } = this.context;
    const unknown = candidates.filter(
      (each) => each.text !== text && !storedKeys.has(each) && !findings.unparsable.has(each),
    );
    if (unknown.length === 0) {
      const hasEqualKeys = (keys: SchemaKeys | undefined): boolean => keys !== undefined && isEqual(keys);
      return registrySuccess(candidates.filter((each) => each.text === text || hasEqualKeys(storedKeys.get(each))));
    }
    const check = async (stored: StoredSchema) => {
      const other = await this.#parse({ ...findings.resolved, text: stored.text });
      if (!other.ok && other.error.code === 'THROTTLING_QUOTA_EXCEEDED') return engineFailure(other.error);
      if (other.ok) storedKeys.set(stored, other.value.keys);
      else findings.unparsable.add(stored);
      return undefined;
    };
    return { ok: false, work: unknown.map((stored) => () => check(stored)) };
  }

  async #compare(state: SchemaState, { resolved, verdicts }: Findings, { earlier, direction }: Comparison) {
    const { type, text, references } = earlier.schema;
    const version = `version ${earlier.version}`;
    // The reasons name fields of the referenced schemas.
    const imports = resolveImports(state, references, (subject) => denial(this.call, 'READ', subject));
    if (!imports.ok) return imports;
    const old = { type, text, imports: imports.value };
    const isBackward = direction === 'backward';
    const pair = isBackward ? { reader: resolved, writer: old } : { reader: old, writer: resolved };
    const { platform } = this.context;
    const compared = await inSpan(platform, this.call, 'compare schemas', () => this.call.engine.compare(pair));
    if (!compared.ok) return engineFailure(compared.error, `Cannot compare the schema with ${version}`);
    const roles = isBackward
      ? `reader: the new schema, writer: ${version}`
      : `reader: ${version}, writer: the new schema`;
    const sentences = (isWarning: boolean): string[] =>
      compared.value
        .filter(({ isStrict = false }) => isWarning === (isStrict && !this.context.isStrict))
        .slice(0, REASONS_MAX)
        .map(({ kind, path, description }) => `${kind}${path === '' ? '' : ` at ${path}`}: ${description} (${roles})`);
    verdicts[direction].set(earlier, { reasons: sentences(false), warnings: sentences(true) });
    return undefined;
  }
}
