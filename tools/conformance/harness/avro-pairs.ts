// Generates pairs of similar Avro schemas. A schema is a graph, in which a named type is one object for all its uses.
import { seededRandom, type SeededRandom } from './seeded-random.ts';

/** A node of the graph. Which of the optional properties it has depends on `type`. */
interface AvroType {
  type: string;
  name?: string;
  namespace?: string;
  aliases?: string[];
  fields?: Field[];
  symbols?: string[];
  size?: number;
  items?: AvroType;
  values?: AvroType;
  branches?: AvroType[];
  logicalType?: string | undefined;
  precision?: number;
  scale?: number;
}

interface Field {
  name: string;
  type: AvroType;
  hasDefault: boolean;
  order: string | undefined;
  aliases?: string[];
}

interface Schema {
  named: AvroType[];
  root: AvroType;
}

/** A place of the graph that holds a type. */
interface Slot {
  type: AvroType;
  replace: (type: AvroType) => void;
}

const PRIMITIVES = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'];
const LOGICAL_TYPES: Record<string, (string | undefined)[]> = {
  int: ['date', 'time-millis'],
  long: ['time-micros', 'timestamp-millis', 'timestamp-nanos', 'local-timestamp-micros'],
};
const NAMESPACES = ['a', 'a', 'a.b', 'c'];
const FIELDS = ['id', 'next', 'value', 'größe', 'constructor', '__proto__', 'f', 'g'];
const SYMBOLS = ['A', 'B', 'C', 'toString', 'É'];
/** The JSON of properties and defaults, written as no serializer would. */
const raw = (text: string) => ({ raw: text });
const DOUBLES = ['1.50', '1e10', '-0.0', '0.0001', '12345678.5', '3'];
const PROPERTIES = [...DOUBLES, '9007199254740993', '"\\u001f\\/é\\n"', '{"2":null, "1":[true]}'];

const some = <Item>(random: SeededRandom, items: readonly Item[]) => items.filter(() => random.chance(0.5));
const fullName = (type: AvroType) => (type.namespace === '' ? type.name! : `${type.namespace}.${type.name}`);
const branchName = (type: AvroType) => (type.name === undefined ? type.type : fullName(type));
const distinct = (types: readonly AvroType[]) => [...new Map(types.map((type) => [branchName(type), type])).values()];

function annotations(random: SeededRandom) {
  return {
    doc: random.chance(0.1) ? 'A "doc".' : undefined,
    z: random.chance(0.1) ? raw(random.pick(PROPERTIES)) : undefined,
    a: random.chance(0.1) ? raw(random.pick(PROPERTIES)) : undefined,
  };
}

function newField(random: SeededRandom, named: AvroType[], depth: number, name: string): Field {
  const order = random.chance(0.1) ? random.pick(['ascending', 'ignore']) : undefined;
  return { name, type: newType(random, named, depth), hasDefault: random.chance(0.4), order, ...annotations(random) };
}

function newNamedType(random: SeededRandom, named: AvroType[], depth: number, kind: string): AvroType {
  // Java cannot resolve a recursive record of the null namespace from inside another namespace.
  const hasNamespace = named.length === 0 ? random.chance(0.8) : named[0]!.namespace !== '';
  const namespace = hasNamespace && (kind === 'record' || random.chance(0.9)) ? random.pick(NAMESPACES) : '';
  // Types in different namespaces may share a name. One in the null namespace would be hidden by such a type.
  const name = namespace === '' ? `N${named.length}` : `T${random.below(named.length + 1)}`;
  const type = { type: kind, name, namespace, ...annotations(random) };
  if (named.some((each) => fullName(each) === fullName(type))) type.name = `U${named.length}`;
  named.push(type);
  if (kind === 'fixed') return Object.assign(type, { size: random.below(3) });
  if (kind === 'enum')
    return Object.assign(type, { symbols: ['Z', ...some(random, SYMBOLS)], default: random.pick(['Z', undefined]) });
  const names = FIELDS.filter(() => random.chance(0.35));
  return Object.assign(type, { fields: names.map((each) => newField(random, named, depth - 1, each)) });
}

function newType(random: SeededRandom, named: AvroType[], depth: number): AvroType {
  const kinds = ['record', 'record', 'union', 'union', 'enum', 'fixed', 'array', 'map', 'known', 'known', 'primitive'];
  const kind = random.pick(depth > 0 ? kinds : ['primitive', 'primitive', 'known']);
  if (kind === 'known' && named.length > 0) return random.pick(named);
  if (kind === 'record' || kind === 'enum' || kind === 'fixed') return newNamedType(random, named, depth, kind);
  if (kind === 'array') return { type: kind, items: newType(random, named, depth - 1), ...annotations(random) };
  if (kind === 'map') return { type: kind, values: newType(random, named, depth - 1) };
  if (kind === 'union') {
    const branches = Array.from({ length: 1 + random.below(3) }, () => newType(random, named, depth - 1));
    return { type: kind, branches: distinct([{ type: 'null' }, ...branches].flatMap((each) => each.branches ?? each)) };
  }
  const type = random.pick(PRIMITIVES);
  if (type === 'bytes' && random.chance(0.3)) return { type, logicalType: 'decimal', precision: 30, scale: 2 };
  return { type, logicalType: random.chance(0.3) ? random.pick(LOGICAL_TYPES[type] ?? [undefined]) : undefined };
}

/** Every place of the graph that holds a type, starting with `holder[key]`. */
function slotsOf<Key extends string | number>(
  holder: { [Each in Key]?: AvroType },
  key: Key,
  seen = new Set<AvroType>(),
): Slot[] {
  const type: AvroType = holder[key]!;
  const slot: Slot = { type, replace: (other) => (holder[key] = other) };
  if (seen.has(type)) return [slot];
  seen.add(type);
  return [
    slot,
    ...(['items', 'values'] as const).flatMap((each) => (type[each] === undefined ? [] : slotsOf(type, each, seen))),
    ...(type.branches ?? []).flatMap((_, index) => slotsOf<number>(type.branches!, index, seen)),
    ...(type.fields ?? []).flatMap((field) => slotsOf(field, 'type', seen)),
  ];
}

function changeFields(random: SeededRandom, named: AvroType[], fields: Field[]) {
  const field = random.pick(fields);
  const unused = random.pick(FIELDS.filter((name) => fields.every((each) => each.name !== name))) ?? 'extra';
  const change = field === undefined ? 'add' : random.pick(['add', 'remove', 'rename', 'alias', 'reverse']);
  if (change === 'add') fields.push(newField(random, named, 1, unused));
  if (change === 'remove') fields.splice(fields.indexOf(field), 1);
  if (change === 'rename') Object.assign(field, { aliases: some(random, [field.name, 'old']), name: unused });
  if (change === 'alias') field.aliases = [random.pick(FIELDS.filter((name) => name !== field.name))];
  if (change === 'reverse') fields.reverse();
}

function mutate(random: SeededRandom, schema: Schema) {
  const { type, replace } = random.pick(slotsOf(schema, 'root'));
  if (type.name !== undefined && random.chance(0.3)) {
    type.aliases = some(random, [type.name, fullName(type), 'x.Other']);
    if (type.namespace !== '' && random.chance(0.4)) type.namespace = 'moved';
    if (random.chance(0.7)) type.name += 'x';
  } else if (random.chance(0.15)) replace(newType(random, schema.named, 1));
  else if (random.chance(0.16)) replace({ type: 'union', branches: [type, newType(random, schema.named, 0)] });
  else if (type.type === 'record') changeFields(random, schema.named, type.fields!);
  else if (type.type === 'enum') type.symbols = ['Z', ...some(random, SYMBOLS)];
  else if (type.type === 'fixed') type.size = random.below(3);
  else if (type.type === 'union') type.branches = some(random, type.branches!).reverse();
  else replace({ type: random.pick(PRIMITIVES) });
}

/** A default value for the type, which is sometimes invalid; undefined if there is no simple one. */
function defaultOf(random: SeededRandom, type: AvroType): unknown {
  if (random.chance(0.005)) return raw(random.pick(['null', '"A"', '2147483648', '1.0', '[1]']));
  // Java fails to check an object against a union that has a recursive record.
  const branch = type.branches && random.pick(type.branches.filter((each) => !['map', 'record'].includes(each.type)));
  if (type.type === 'union') return branch && defaultOf(random, branch);
  if (type.type === 'float' || type.type === 'double') return raw(random.pick(DOUBLES));
  if (type.type === 'record') return type.fields!.length === 0 ? {} : undefined;
  const values: Record<string, unknown> = {
    null: null,
    boolean: true,
    int: -1,
    long: raw('9223372036854775807'),
    array: [],
    map: {},
  };
  return type.type in values ? values[type.type] : 'Z';
}

function toJson(random: SeededRandom, type: AvroType, namespace: string, defined: Set<AvroType>): unknown {
  const nested = (each: AvroType | undefined, inner = namespace) => each && toJson(random, each, inner, defined);
  if (type.type === 'union') return type.branches!.map((each) => nested(each));
  if (type.name === undefined) {
    if (PRIMITIVES.includes(type.type) && type.logicalType === undefined && random.chance(0.8)) return type.type;
    return { ...type, items: nested(type.items), values: nested(type.values) };
  }
  const isShort = type.namespace === namespace && random.chance(0.7);
  if (defined.has(type)) return isShort ? type.name : fullName(type);
  defined.add(type);
  const fields = type.fields?.map(({ hasDefault, ...field }) => ({
    default: hasDefault ? defaultOf(random, field.type) : undefined,
    ...field,
    type: nested(field.type, type.namespace),
  }));
  if (isShort) return { ...type, namespace: undefined, fields };
  const isDotted = type.namespace !== '' && random.chance(0.5);
  return isDotted ? { ...type, name: fullName(type), namespace: 'ignored', fields } : { ...type, fields };
}

function toText(random: SeededRandom, { root }: Schema) {
  const text = JSON.stringify(toJson(random, root, '', new Set()));
  return text.replace(/\{"raw":("(?:\\.|[^"\\])*")\}/g, (_, quoted: string): string => JSON.parse(quoted));
}

/** Returns the texts of a random schema and of a changed copy, in either role. A few of them are invalid. */
export function avroPair(seed: number) {
  const random = seededRandom(seed);
  const named: AvroType[] = [];
  const original = {
    named,
    root: random.chance(0.7) ? newNamedType(random, named, 3, 'record') : newType(random, named, 3),
  };
  const changed = structuredClone(original);
  for (let count = random.pick([1, 1, 1, 2, 3]); count > 0; count -= 1) mutate(random, changed);
  const [reader, writer] = (random.chance(0.6) ? [changed, original] : [original, changed]).map((each) =>
    toText(random, each),
  );
  return { reader, writer };
}
