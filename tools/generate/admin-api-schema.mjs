// The services, messages and enums of the admin API with their comments, read from the descriptors that reflection serves.
import { createFileRegistry, fromBinary } from '@bufbuild/protobuf';
import { FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';
import { loadSource } from './load-source.mjs';

export const adminPackage = 'milena.admin.v1';

/** Returns the descriptors of the admin API. Nested messages and enums are listed too; each list is sorted by name. */
export async function loadAdminApi() {
  const { DESCRIPTOR_SET } = await loadSource('libs/format/proto/src/gen/descriptor-set.ts');
  const registry = createFileRegistry(fromBinary(FileDescriptorSetSchema, Buffer.from(DESCRIPTOR_SET, 'base64')));
  const types = [...registry]
    .filter(({ file }) => file.proto.package === adminPackage)
    .sort((left, right) => (left.typeName < right.typeName ? -1 : 1));
  return {
    files: [...registry.files].filter(({ proto }) => proto.package === adminPackage),
    services: types.filter((type) => type.kind === 'service'),
    messages: types.filter((type) => type.kind === 'message'),
    enums: types.filter((type) => type.kind === 'enum'),
  };
}

/** Returns the comment above a service, method, message, field, oneof, enum or enum value, with its line breaks. */
export function commentOf(element) {
  const path = `${sourcePath(element)}`;
  const { sourceCodeInfo } = (element.file ?? element.parent.file).proto;
  const location = sourceCodeInfo.location.find((each) => `${each.path}` === path);
  return (location?.leadingComments ?? '').replace(/^ /gm, '').trim();
}

/** Returns an element's path in SourceCodeInfo: pairs of a field number of descriptor.proto and an index. */
function sourcePath({ kind, proto, parent, file }) {
  const inParent = (number, list) => [...sourcePath(parent), number, parent.proto[list].indexOf(proto)];
  const inFile = (number, list) => [number, file.proto[list].indexOf(proto)];
  switch (kind) {
    case 'service':
      return inFile(6, 'service');
    case 'rpc':
      return inParent(2, 'method');
    case 'message':
      return parent ? inParent(3, 'nestedType') : inFile(4, 'messageType');
    case 'enum':
      return parent ? inParent(4, 'enumType') : inFile(5, 'enumType');
    case 'field':
      return inParent(2, 'field');
    case 'oneof':
      return inParent(8, 'oneofDecl');
    default:
      return inParent(2, 'value');
  }
}
