// A record names a nested message by its position, and each map field has a nested entry type. Confluent's clients count
// an entry type where a descriptor or a `message` statement declares it, and after all others if `map<K, V>` implies it.
import type { DescriptorProto, FileDescriptorProto } from '@bufbuild/protobuf/wkt';
import { messagesOf } from './descriptors';

/** The entry types that count in the index of a later message, and so cannot be printed as `map<K, V>`. */
export type CountedEntries = ReadonlySet<DescriptorProto>;

/** Whether a message is the entry type of a map field. */
export const isMapEntry = ({ options }: DescriptorProto): boolean => options?.mapEntry === true;

/** Finds the counted entry types of a file, given those that its source implies with `map<K, V>`. */
export function countedEntries(file: FileDescriptorProto, implied: ReadonlySet<DescriptorProto>): CountedEntries {
  return new Set(
    messagesOf(file).flatMap(({ message: { nestedType } }) => {
      const last = nestedType.findLastIndex((type) => !isMapEntry(type));
      return nestedType.filter((type, index) => index < last && isMapEntry(type) && !implied.has(type));
    }),
  );
}

/** Returns the nested types of a message in the order of their message indexes. */
export function indexedTypes({ nestedType }: DescriptorProto, counted: CountedEntries): DescriptorProto[] {
  const isLast = (type: DescriptorProto): number => Number(isMapEntry(type) && !counted.has(type));
  return nestedType.toSorted((left, right) => isLast(left) - isLast(right));
}

/** Returns a copy of a descriptor in which every nested type has the position of its message index. */
export function inIndexOrder(file: FileDescriptorProto, counted: CountedEntries): FileDescriptorProto {
  const reordered = (message: DescriptorProto): DescriptorProto => ({
    ...message,
    nestedType: indexedTypes(message, counted).map(reordered),
  });
  return { ...file, messageType: file.messageType.map(reordered) };
}
