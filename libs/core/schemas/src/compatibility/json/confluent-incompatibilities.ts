import type { Incompatibility } from '@milena/model';
import { keywordReasons } from './confluent-keyword-rules';
import type { JsonSchema } from './json-schema';
import { below, reason } from './rule';
import { Shapes, type Shape, type WrittenJsonSchema } from './written-shapes';

const PAIRS_MAX = 500_000;
const DEPTH_MAX = 400;
const REASONS_MAX = 100;

/**
 * Returns why Confluent's registry rejects `reader` after `writer`. It compares how the two are written, keyword by
 * keyword, and so accepts some changes that a reader can fail on, and rejects some harmless ones. Returns undefined if
 * the schemas are too large or too deep.
 */
export function confluentIncompatibilities(schemas: {
  readonly reader: WrittenJsonSchema;
  readonly writer: WrittenJsonSchema;
}): Incompatibility[] | undefined {
  const comparison = new ShapeComparison(new Shapes([schemas.reader, schemas.writer]));
  const reasons = [...below('#', comparison.reasons(schemas.writer.schema, schemas.reader.schema))];
  return comparison.hasGivenUp
    ? undefined
    : reasons.map((each) => (each.path === '#' ? { ...each, path: '#/' } : each));
}

class ShapeComparison {
  #pairs = 0;
  #isTooDeep = false;
  /** By the writer's shape, and then by the reader's. */
  readonly #results = new Map<Shape, Map<Shape, readonly Incompatibility[]>>();
  /** The writer's shapes whose comparison is in progress. */
  readonly #open = new Set<Shape>();

  constructor(readonly shapes: Shapes) {}

  get hasGivenUp(): boolean {
    return this.#pairs > PAIRS_MAX || this.#isTooDeep;
  }

  reasons(writer: JsonSchema, reader: JsonSchema): readonly Incompatibility[] {
    return this.#compare(this.shapes.of(writer), this.shapes.of(reader));
  }

  #compare(writerShape: Shape, readerShape: Shape): readonly Incompatibility[] {
    const writer = this.#target(writerShape);
    const reader = this.#target(readerShape);
    const results = this.#results.get(writer) ?? new Map<Shape, readonly Incompatibility[]>();
    const known = results.get(reader);
    this.#isTooDeep ||= this.#open.size > DEPTH_MAX;
    if (known !== undefined || this.hasGivenUp) return known ?? [];
    this.#pairs += 1;
    const isSameKind = writer.kind === reader.kind || (writer.parts !== undefined && reader.parts !== undefined);
    if (isSameKind && this.#open.has(writer)) return [];
    this.#results.set(writer, results.set(reader, []));
    const reasons = isSameKind ? this.#compareAlike(writer, reader) : this.#compareKinds(writer, reader);
    results.set(reader, reasons);
    return reasons;
  }

  #target(shape: Shape): Shape {
    const target = shape.kind === '$ref' ? shape.schema.refs?.[0] : undefined;
    return target === undefined ? shape : this.shapes.of(target);
  }

  #accepts(writer: Shape, reader: Shape): boolean {
    return this.#compare(writer, reader).length === 0;
  }

  #compareKinds(writer: Shape, reader: Shape): readonly Incompatibility[] {
    const { parts: branches = [] } = reader.kind !== 'allOf' || reader.parts?.length === 1 ? reader : {};
    const { parts: factors = [] } = writer.kind === 'allOf' || writer.parts?.length === 1 ? writer : {};
    if (branches.some((each) => this.#accepts(writer, each)) || factors.some((each) => this.#accepts(each, reader)))
      return [];
    // Connect's converter has changed the type that it gives to decimals.
    const isBytes = [writer, reader].every(({ keywords }) => keywords.get('connect.type') === 'bytes');
    if (writer.kind === 'false' || reader.kind === 'true' || reader.kind === '{}' || isBytes) return [];
    return [reason('TYPE_CHANGED', '', `The reader has ${kindText(reader)}, but the writer has ${kindText(writer)}.`)];
  }

  #compareAlike(writer: Shape, reader: Shape): readonly Incompatibility[] {
    const reasons: Incompatibility[] = [];
    this.#open.add(writer);
    const found = writer.parts ? this.#combinationReasons(writer, reader) : keywordReasons({ writer, reader }, this);
    for (const each of found) if (reasons.push(each) === REASONS_MAX) break;
    this.#open.delete(writer);
    return reasons;
  }

  *#combinationReasons(writer: Shape, reader: Shape): Iterable<Incompatibility> {
    const { parts: before = [] } = writer;
    const { parts: after = [] } = reader;
    const isWider =
      reader.kind === 'anyOf' ||
      (before.length === 1 && (after.length === 1 || reader.kind === 'oneOf')) ||
      (after.length === 1 && writer.kind === 'allOf');
    if (writer.kind !== reader.kind && !isWider)
      return yield reason(
        'COMBINED_TYPE_CHANGED',
        '',
        `The reader has ${kindText(reader)}, but the writer has ${kindText(writer)}.`,
      );
    if (after.length > before.length && reader.kind === 'allOf')
      yield reason('PRODUCT_TYPE_EXTENDED', '', 'The reader has more constraints that must all hold than the writer.');
    if (after.length < before.length && writer.kind !== 'allOf')
      yield reason('SUM_TYPE_NARROWED', '', 'The reader has fewer alternatives than the writer.');
    const unmatched = this.#unmatched(before, after);
    const [first] = unmatched;
    if (first === undefined || before.length - unmatched.length >= after.length) return;
    const description = `The reader has no part or alternative of its own for the writer's ${kindText(first)}.`;
    yield reason('COMBINED_TYPE_SUBSCHEMAS_CHANGED', '', description);
    // If only one part is of that kind, its reasons are what the user needs to know.
    const [related, other] = after.filter((each) => this.#target(each).kind === this.#target(first).kind);
    if (related === undefined || other !== undefined) return;
    const path =
      reader.keywords.has(reader.kind) && reader.isImplied !== true ? `/${reader.kind}/${after.indexOf(related)}` : '';
    yield* below(path, this.#compare(first, related));
  }

  /** Pairs as many of the writer's parts as possible with distinct parts of the reader, and returns the rest. */
  #unmatched(before: readonly Shape[], after: readonly Shape[]): readonly Shape[] {
    const partners = new Map<number, number>();
    // Augmenting paths, beginning at the part's own position, where an unchanged part is.
    const assign = (index: number, visited: Set<number>): boolean =>
      after.some((_, step) => {
        const at = (index + step) % after.length;
        if (visited.has(at) || !this.#accepts(before[index] as Shape, after[at] as Shape)) return false;
        visited.add(at);
        const partner = partners.get(at);
        if (partner !== undefined && !assign(partner, visited)) return false;
        partners.set(at, index);
        return true;
      });
    return before.filter((_, index) => !this.hasGivenUp && !assign(index, new Set()));
  }
}

function kindText({ kind, isImplied, parts = [], keywords }: Shape): string {
  if (isImplied === true) return parts.map(kindText).join(' with ');
  if (kind === 'anyOf' && !keywords.has(kind)) return `type ${parts.map((part) => part.kind).join(' or ')}`;
  return /^(string|number|boolean|null|array|object)$/.test(kind) ? `type ${kind}` : kind;
}
