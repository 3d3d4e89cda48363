import type { Registry } from '@bufbuild/protobuf';
import { SourceError } from './source-error';

/**
 * Gives each field a property of its own in the objects of protobuf-es, which merges a nested message into whatever that
 * property holds. With a field named `hasOwnProperty`, a payload or an option would change JavaScript's built-in
 * objects for all users of the thread. Names in JSON and in the text format stay as they are.
 *
 * Call it before the registry converts anything. Throws a SourceError for a type that renaming cannot make safe.
 */
export function isolateLocalNames(registry: Registry): void {
  for (const type of registry) {
    if (type.kind === 'extension' && type.typeName in Object.prototype)
      throw new SourceError(`${type.toString()} has a reserved name, and needs a package`, type.proto);
    if (type.kind !== 'message') continue;
    // protobuf-es converts a Struct to JSON and back, so a message field of it could be merged into an array.
    if (type.typeName === 'google.protobuf.Struct' && type.fields.some(({ fieldKind }) => fieldKind !== 'map'))
      throw new SourceError(`${type.toString()} differs from the well-known type`, type.proto);
    const taken = new Set<string>();
    for (const member of type.members) {
      let { localName } = member;
      while (localName in Object.prototype || taken.has(localName)) localName += '$';
      taken.add(localName);
      Object.assign(member, { localName });
    }
  }
}
