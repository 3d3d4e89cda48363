import { type DescMessage, type JsonValue, type Message, type Registry, toJson } from '@bufbuild/protobuf';
import { reflect, type ReflectMessage } from '@bufbuild/protobuf/reflect';
import { base64Encode } from '@bufbuild/protobuf/wire';

/** The well-known types whose fields are scalars, and whose ProtoJSON exists only for some values. */
const PARTIAL_TYPES = /^google\.protobuf\.(Any|Timestamp|Duration)$/;

/** The JSON of a value that ProtoJSON cannot express, and the keys that lead to it in the JSON of the record. */
interface Replacement {
  readonly path: readonly string[];
  readonly json: JsonValue;
}

/**
 * Converts a message to ProtoJSON, and may modify it. An Any of an unknown type, and a Timestamp or Duration out of
 * range, become objects with their fields, which no ProtoJSON parser accepts for these types. Throws for other values
 * without ProtoJSON, such as a NaN in a Struct.
 */
export function toReadableJson(type: DescMessage, message: Message, registry: Registry): JsonValue {
  try {
    return toJson(type, message, { registry });
  } catch {
    const replacements = [...clearInexpressible(reflect(type, message), ['root'], registry)];
    const holder = { root: toJson(type, message, { registry }) };
    for (const { path, json } of replacements) {
      const parent = path.slice(0, -1).reduce(ownProperty, holder);
      Reflect.set(parent, path.at(-1) ?? '', json);
    }
    return holder.root;
  }
}

/** Empties the values in `message` that have no ProtoJSON, and yields what to show in their place. */
function* clearInexpressible(
  message: ReflectMessage,
  path: readonly string[],
  registry: Registry,
): Generator<Replacement, void, undefined> {
  const fields = message.sortedFields.filter((field) => message.isSet(field));
  if (PARTIAL_TYPES.test(message.desc.typeName)) {
    if (hasJson(message, registry)) return;
    yield { path, json: Object.fromEntries(fields.map((field) => [field.jsonName, scalarJson(message.get(field))])) };
    for (const field of fields) message.clear(field);
    return;
  }
  for (const field of fields) {
    if (field.message === undefined) continue;
    const fieldPath = [...path, field.jsonName];
    if (field.fieldKind === 'message') yield* clearInexpressible(message.get(field), fieldPath, registry);
    else
      for (const [key, item] of message.get(field).entries())
        yield* clearInexpressible(item as ReflectMessage, [...fieldPath, String(key)], registry);
  }
}

/** Two fields of proto2 can have the same JSON name, so a path may be wrong. It must not lead to a prototype then. */
function ownProperty(parent: object, key: string): object {
  return Object.getOwnPropertyDescriptor(parent, key)?.value as object;
}

function hasJson({ desc, message }: ReflectMessage, registry: Registry): boolean {
  try {
    toJson(desc, message, { registry });
    return true;
  } catch {
    return false;
  }
}

function scalarJson(value: unknown): JsonValue {
  if (value instanceof Uint8Array) return base64Encode(value);
  return typeof value === 'number' ? value : String(value);
}
