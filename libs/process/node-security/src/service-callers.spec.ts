import { fromBinary } from '@bufbuild/protobuf';
import { FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';
import { DESCRIPTOR_SET } from '@milena/proto/descriptor-set';
import { mayCall, roleUri, SERVICE_CALLERS, SERVICE_ROLES } from '@milena/security';

const callersOf = (method: string) => SERVICE_ROLES.filter((role) => mayCall([roleUri(role)], `/milena.${method}`));

describe('the RPCs between services', () => {
  it('each say who may call them', () => {
    const { file: files } = fromBinary(FileDescriptorSetSchema, Buffer.from(DESCRIPTOR_SET, 'base64'));
    const paths = files
      .filter((file) => /^milena\.(?!admin)/.test(file.package))
      .flatMap((file) =>
        file.service.flatMap(({ name, method }) => method.map((each) => `/${file.package}.${name}/${each.name}`)),
      );
    expect([...SERVICE_CALLERS.keys()].sort()).toEqual(paths.sort());
  });

  it('leave votes to controllers, records to brokers, and nothing to anybody else', () => {
    expect(callersOf('raft.v1.RaftService/Vote')).toEqual(['controller']);
    expect(callersOf('replica.v1.ReplicaService/Fetch')).toEqual(['broker']);
    expect(callersOf('raft.v1.RaftService/Unheard')).toEqual([]);
    expect([...SERVICE_CALLERS.keys()].filter((path) => mayCall(['spiffe://other/broker'], path))).toEqual([]);
  });
});
