import { type DescMessage, type JsonObject, type JsonValue, type Registry, ScalarType } from '@bufbuild/protobuf';

/**
 * Parses the ProtoJSON of a message. A number above 2^53 in a 64-bit integer field becomes a string, and stays exact.
 * Such a number needs Node.js 21 or later, whose JSON.parse reports the source text of a value.
 */
export function parseExactJson(message: DescMessage, text: string, registry: Registry): JsonValue {
  let isRounded = false;
  const quoted = JSON.parse(text, (_key, value: unknown, context?: { readonly source: string }) => {
    if (typeof value !== 'number' || Math.abs(value) <= Number.MAX_SAFE_INTEGER) return value;
    if (context === undefined)
      throw new Error(`this runtime cannot read the number ${value} exactly; put it in quotes`);
    isRounded = true;
    return context.source;
  }) as JsonValue;
  if (!isRounded) return quoted;

  // Only the schema tells where a string means the same as a number: in a Struct or a string field it does not.
  const merge = (type: DescMessage | undefined, plain: JsonValue, exact: JsonValue | undefined): JsonValue => {
    if (/^google\.protobuf\.U?Int64Value$/.test(type?.typeName ?? '')) return exact ?? plain;
    if (type === undefined || /^google\.protobuf\.(Struct|Value|ListValue)$/.test(type.typeName)) return plain;
    if (!isObject(plain) || !isObject(exact)) return plain;
    if (type.typeName === 'google.protobuf.Any') {
      const packed = registry.getMessage(String(plain['@type']).replace(/.*\//, ''));
      if (packed?.typeName.startsWith('google.protobuf.') !== true) return merge(packed, plain, exact);
      return mapValues(plain, (value, key) => (key === 'value' ? merge(packed, value, exact[key]) : value));
    }
    return mapValues(plain, (value, key) => {
      const field =
        type.fields.find(({ name, jsonName }) => key === name || key === jsonName) ??
        registry.getExtension(key.slice(1, -1));
      const other = exact[key] ?? null;
      if (field?.scalar !== undefined) return ScalarType[field.scalar].endsWith('64') ? other : value;
      if (field?.fieldKind === 'list' && Array.isArray(value) && Array.isArray(other)) {
        return value.map((item, index) => merge(field.message, item, other[index]));
      }
      if (field?.fieldKind === 'map' && isObject(value) && isObject(other)) {
        return mapValues(value, (item, name) => merge(field.message, item, other[name]));
      }
      return merge(field?.message, value, other);
    });
  };
  return merge(message, JSON.parse(text) as JsonValue, quoted);
}

/** Like JSON.stringify, but retains the sign of -0. */
export function stringifyExactJson(json: JsonValue): string {
  // A lone surrogate marks the place, because no string that was decoded from UTF-8 has one.
  const marked = JSON.stringify(json, (_key, value: unknown) => (Object.is(value, -0) ? '\ud800' : value));
  return marked.replaceAll('"\\ud800"', '-0');
}

function isObject(value: JsonValue | undefined): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function mapValues(object: JsonObject, map: (value: JsonValue, key: string) => JsonValue): JsonObject {
  return Object.fromEntries(Object.entries(object).map(([key, value]) => [key, map(value, key)]));
}
