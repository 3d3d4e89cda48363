import { isAlias, isMap, isNode, isScalar, isSeq, LineCounter, parseDocument, type Document } from 'yaml';

/** A part of a YAML document, with what an error message needs to identify it. */
export interface YamlValue {
  readonly node: unknown;
  /** The location, as `file:line`. */
  readonly place: string;
  /** The keys that lead to the value, such as `host kafka-1: roles`. */
  readonly label: string;
}

/**
 * Reads a YAML document by its expected shape, and collects a problem for each value that has another shape. Such a
 * value reads as absent, so that one run reports all problems. Every scalar is read as it was written: the rack `01`
 * does not become the number 1.
 */
export class YamlReader {
  /** One line for each problem, which begins with `file:line`. */
  readonly problems: string[] = [];
  readonly root: YamlValue;
  readonly #lines = new LineCounter();
  readonly #document: Document;

  constructor(
    private readonly file: string,
    text: string,
  ) {
    // A carriage return alone is a line break of YAML, which the parser does not know.
    this.#document = parseDocument(text.replace(/\r\n?/g, '\n'), {
      schema: 'failsafe',
      lineCounter: this.#lines,
      prettyErrors: false,
    });
    for (const { pos, message } of this.#document.errors) this.problems.push(`${this.#place(pos[0])}: ${message}`);
    this.root = this.#value(this.#document.contents, '');
  }

  report({ place, label }: YamlValue, message: string): void {
    this.problems.push([place, label, message].filter((part) => part !== '').join(': '));
  }

  /** Returns the entries of a mapping. With `known`, any other key is a problem. */
  mapping(value: YamlValue | undefined, known?: readonly string[]): ReadonlyMap<string, YamlValue> {
    const entries = new Map<string, YamlValue>();
    if (value === undefined) return entries;
    if (!isMap(value.node)) this.report(value, 'must be a mapping of keys to values');
    for (const pair of isMap(value.node) ? value.node.items : []) {
      const key = String(pair.key);
      const entry = this.#value(pair.value, value.label === '' ? key : `${value.label}: ${key}`, pair.key);
      if (known === undefined || known.includes(key)) entries.set(key, entry);
      else this.report(entry, `unknown key; the keys are ${known.join(', ')}`);
    }
    return entries;
  }

  /** Returns the text of one key of a mapping, and reports nothing. */
  peek({ node }: YamlValue, key: string): string | undefined {
    const found: unknown = isMap(node) ? node.get(key) : undefined;
    return typeof found === 'string' ? found : undefined;
  }

  /** Returns the items of a list, which must not be empty. */
  list(value: YamlValue | undefined): readonly YamlValue[] {
    if (value === undefined) return [];
    const items = isSeq(value.node) ? value.node.items : [];
    if (items.length === 0) this.report(value, 'must be a list with at least one item');
    return items.map((item) => this.#value(item, value.label));
  }

  text(value: YamlValue | undefined): string | undefined {
    if (value === undefined) return undefined;
    if (isScalar(value.node)) return String(value.node.value);
    this.report(value, 'must be a single value');
    return undefined;
  }

  choice<T extends string>(value: YamlValue, choices: readonly T[]): T | undefined {
    const text = this.text(value);
    const found = choices.find((each) => each === text);
    if (text !== undefined && found === undefined) this.report(value, `${text} is not one of ${choices.join(', ')}`);
    return found;
  }

  integer(value: YamlValue | undefined, { min, max }: { min: number; max: number }): number | undefined {
    const text = this.text(value);
    if (value === undefined || text === undefined) return undefined;
    if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
    this.report(value, `must be an integer from ${min} to ${max}`);
    return undefined;
  }

  #value(node: unknown, label: string, locatedAt = node): YamlValue {
    const offset = isNode(locatedAt) ? (locatedAt.range?.[0] ?? 0) : 0;
    return { node: isAlias(node) ? node.resolve(this.#document) : node, label, place: this.#place(offset) };
  }

  #place(offset: number): string {
    return `${this.file}:${Math.max(1, this.#lines.linePos(offset).line)}`;
  }
}
