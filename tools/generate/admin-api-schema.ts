// The services, messages and enums of the admin API with their comments, read from the descriptors that reflection serves.
import { createFileRegistry, fromBinary, type AnyDesc, type DescFile } from '@bufbuild/protobuf';
import { FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';
import { sourcePath } from '../build/descriptors.mjs';
import { loadSource } from './load-source.ts';

export const adminPackage = 'milena.admin.v1';

/** Returns the descriptors of the admin API. Nested messages and enums are listed too; each list is sorted by name. */
export async function loadAdminApi() {
  const { DESCRIPTOR_SET } = await loadSource<{ DESCRIPTOR_SET: string }>('libs/format/proto/src/descriptor-set.js');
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

/** A service, method, message, field, oneof, enum or enum value. */
export type Element = Exclude<AnyDesc, DescFile>;

/** Returns the comment above an element, with its line breaks. */
export function commentOf(element: Element) {
  const path = `${sourcePath(element)}`;
  const { sourceCodeInfo } = ('file' in element ? element : element.parent).file.proto;
  const location = sourceCodeInfo?.location.find((each) => `${each.path}` === path);
  return (location?.leadingComments ?? '').replace(/^ /gm, '').trim();
}
