import { createFileRegistry, fromBinary } from '@bufbuild/protobuf';
import { FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';
import { DESCRIPTOR_SET } from '@milena/proto/descriptor-set';
import { GatewayFixture } from './testing/gateway-fixture';

it('serves every method of milena.admin.v1', () => {
  const registry = createFileRegistry(fromBinary(FileDescriptorSetSchema, Buffer.from(DESCRIPTOR_SET, 'base64')));
  const defined = [...registry.files]
    .filter(({ proto }) => proto.package === 'milena.admin.v1')
    .flatMap(({ services }) => services.flatMap(({ methods }) => methods.map(String)));
  const { methods, streams } = new GatewayFixture().gateway;
  expect([...methods, ...streams].map(({ method }) => String(method)).sort()).toEqual(defined.sort());
});
