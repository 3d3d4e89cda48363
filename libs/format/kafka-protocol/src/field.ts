import type { LazyBytes } from '@milena/bytes';
import { ZERO_UUID, type Int64, type Uuid } from '@milena/model';
import { NO_VERSIONS, versionRange, type VersionRange } from './version-range';

/**
 * The primitive types of the Kafka protocol. The three int64 types differ in how they read a value that is not a safe
 * integer.
 */
export type ScalarType =
  | 'bool'
  | 'int8'
  | 'int16'
  | 'uint16'
  | 'int32'
  | 'int64'
  | 'int64Clamped'
  | 'int64Exact'
  | 'float64'
  | 'string'
  | 'uuid'
  | 'bytes'
  | 'records';

/** The type of a field: a scalar, an array of scalars, an array of structs, or a struct. */
export type FieldShape =
  | { readonly kind: 'scalar'; readonly type: ScalarType }
  | { readonly kind: 'list'; readonly type: ScalarType }
  | { readonly kind: 'array'; readonly fields: Fields }
  | { readonly kind: 'struct'; readonly fields: Fields };

/**
 * The schema of one message field: its type, versions, nullable versions, tag if it is a tagged field (KIP-482), and
 * its default for versions that lack it. `Value` is its decoded type and `Input` the type that encoders accept.
 * `Optional` is whether encoder input may omit it.
 */
export interface Field<Value = unknown, Input = unknown, Optional extends boolean = boolean> {
  readonly shape: FieldShape;
  readonly versions: VersionRange;
  readonly nullableIn: VersionRange;
  readonly tag: number | undefined;
  readonly defaultValue: Value;
  readonly optional: Optional;
  /** Exists only to carry the `Input` type; never set. */
  readonly inputType?: Input;
}

/** The fields of a message or struct, in wire order. */
export type Fields = Readonly<Record<string, Field>>;

/** A decoded message. Every field is present in every version, with its default if the version lacks it. */
export type Message<F extends Fields> = { readonly [K in keyof F]: F[K]['defaultValue'] };

type InputOf<F extends Field> = Exclude<F['inputType'], undefined>;

/**
 * A message to encode. A field may be omitted, and then has its default, if it is tagged, has an explicit default or is
 * missing in some versions. Values of fields that the version lacks are dropped.
 */
export type MessageInput<F extends Fields> = {
  readonly [K in keyof F as F[K]['optional'] extends true ? never : K]: InputOf<F[K]>;
} & {
  readonly [K in keyof F as F[K]['optional'] extends true ? K : never]?: InputOf<F[K]>;
};

/**
 * `nullable`: the versions that allow null. `tag`: the tag of a tagged field. `default`: Kafka's default, if it is not
 * the zero value.
 */
interface FieldOptions<T> {
  readonly nullable?: string;
  readonly tag?: number;
  readonly default?: T | null;
}

type NoOptions = Readonly<Record<never, never>>;
type Nullable<T, O> = O extends { readonly nullable: string } ? T | null : T;
type IsOptional<V extends string, O> = V extends '0+'
  ? O extends { readonly default: unknown } | { readonly tag: number }
    ? true
    : false
  : true;

function field(
  shape: FieldShape,
  versions: string,
  options: FieldOptions<unknown>,
  zero: unknown,
): Omit<Field, 'optional'> & { readonly optional: never } {
  return {
    shape,
    versions: versionRange(versions),
    nullableIn: options.nullable === undefined ? NO_VERSIONS : versionRange(options.nullable),
    tag: options.tag,
    defaultValue: options.default === undefined ? zero : options.default,
    optional: (versions !== '0+' || options.default !== undefined || options.tag !== undefined) as never,
  };
}

function scalar<T, Input = T>(type: ScalarType, zero: T) {
  return <V extends string, const O extends FieldOptions<T> = NoOptions>(
    versions: V,
    options?: O,
  ): Field<Nullable<T, O>, Nullable<Input, O>, IsOptional<V, O>> =>
    field({ kind: 'scalar', type }, versions, options ?? {}, zero) as Field<
      Nullable<T, O>,
      Nullable<Input, O>,
      IsOptional<V, O>
    >;
}

function scalarList<T>(type: ScalarType) {
  return <V extends string, const O extends FieldOptions<readonly T[]> = NoOptions>(
    versions: V,
    options?: O,
  ): Field<Nullable<readonly T[], O>, Nullable<readonly T[], O>, IsOptional<V, O>> =>
    field({ kind: 'list', type }, versions, options ?? {}, EMPTY_ARRAY) as Field<
      Nullable<readonly T[], O>,
      Nullable<readonly T[], O>,
      IsOptional<V, O>
    >;
}

const EMPTY_ARRAY: readonly never[] = Object.freeze([]);
const EMPTY_BYTES = Buffer.alloc(0);

/** Boolean, encoded as one byte; 0 is false. */
export const bool = scalar<boolean>('bool', false);
/** Signed 8-bit integer. */
export const int8 = scalar<number>('int8', 0);
/** Signed 16-bit integer. */
export const int16 = scalar<number>('int16', 0);
/** Unsigned 16-bit integer, used for ports. */
export const uint16 = scalar<number>('uint16', 0);
/** Signed 32-bit integer. */
export const int32 = scalar<number>('int32', 0);
/** Signed 64-bit integer; a value that is not a safe integer is malformed. Not for requests: that would close the connection. */
export const int64 = scalar<number>('int64', 0);
/** Signed 64-bit integer that a client chooses freely (an offset to seek, a timestamp): clamped to the safe integers. */
export const int64Clamped = scalar<number>('int64Clamped', 0);
/** Signed 64-bit integer that the broker stores or echoes without computing with it: never altered. */
export const int64Exact = scalar<Int64>('int64Exact', 0);
/** 64-bit IEEE 754 number; may be infinite or NaN. */
export const float64 = scalar<number>('float64', 0);
/** UTF-8 string. */
export const string = scalar<string>('string', '');
/** 128-bit id in Kafka's text form. */
export const uuid = scalar<Uuid>('uuid', ZERO_UUID);
/** Opaque bytes. Decoding returns a view into the frame. */
export const bytes = scalar<Buffer>('bytes', EMPTY_BYTES);
/**
 * Record batches as opaque bytes. Decoding returns a view into the frame; encoding neither copies nor reads large
 * values.
 */
export const records = scalar<Buffer, Buffer | LazyBytes>('records', EMPTY_BYTES);
/** Array of 8-bit integers. */
export const int8List = scalarList<number>('int8');
/** Array of 16-bit integers. */
export const int16List = scalarList<number>('int16');
/** Array of 32-bit integers. */
export const int32List = scalarList<number>('int32');
/** Array of 64-bit integers, each clamped to the safe integers. */
export const int64ClampedList = scalarList<number>('int64Clamped');
/** Array of 128-bit ids. */
export const uuidList = scalarList<Uuid>('uuid');
/** Array of strings. */
export const stringList = scalarList<string>('string');

/** Array of structs. */
export function array<V extends string, F extends Fields, const O extends FieldOptions<readonly never[]> = NoOptions>(
  versions: V,
  fields: F,
  options?: O,
): Field<Nullable<readonly Message<F>[], O>, Nullable<readonly MessageInput<F>[], O>, IsOptional<V, O>> {
  return field({ kind: 'array', fields }, versions, options ?? {}, EMPTY_ARRAY) as Field<
    Nullable<readonly Message<F>[], O>,
    Nullable<readonly MessageInput<F>[], O>,
    IsOptional<V, O>
  >;
}

/** A nested struct. It is null if its tag is absent or it is encoded as null. */
export function struct<V extends string, F extends Fields, const O extends FieldOptions<null> = NoOptions>(
  versions: V,
  fields: F,
  options?: O,
): Field<Message<F> | null, MessageInput<F> | null, true> {
  return field({ kind: 'struct', fields }, versions, options ?? {}, null) as Field<
    Message<F> | null,
    MessageInput<F> | null,
    true
  >;
}
