/** A Protobuf schema, reduced to what decides compatibility. */
export interface ProtobufModel {
  /** The package; empty if the schema has none. */
  readonly packageName: string;
  /** Full names of the messages that the schema itself declares, nested ones included. */
  readonly declared: readonly string[];
  /** The fields of every declared or imported message, known extensions included, by the message's full name. */
  readonly messages: ReadonlyMap<string, readonly ProtobufField[]>;
}

/** A field of a Protobuf message. */
export interface ProtobufField {
  readonly name: string;
  readonly number: number;
  readonly label: 'optional' | 'required' | 'repeated';
  /** Whether the source has the label. A proto3 field without `optional` has none, nor has a map or a field of a oneof. */
  readonly hasLabel: boolean;
  readonly isExtension: boolean;
  /** Name of the field's oneof; undefined if it has none, or is only a proto3 `optional` field. */
  readonly oneof: string | undefined;
  readonly type: ProtobufType;
}

/** The type of a Protobuf field, or of its elements if it is repeated. */
export type ProtobufType =
  /** `name` is the keyword, e.g. `sint64`. With `verifiesUtf8`, a parser rejects a string that is not UTF-8. */
  | { readonly kind: 'scalar'; readonly name: string; readonly verifiesUtf8: boolean }
  /** A parser treats a number that a closed (proto2) enum lacks as an unknown field. */
  | { readonly kind: 'enum'; readonly name: string; readonly isClosed: boolean; readonly numbers: readonly number[] }
  /** A group is a message between a start tag and an end tag, which editions call delimited encoding. */
  | { readonly kind: 'message' | 'group'; readonly name: string }
  | { readonly kind: 'map'; readonly name: string; readonly key: ProtobufType; readonly value: ProtobufType };
