import { create } from '@bufbuild/protobuf';
import { LogDirectorySchema } from '@milena/proto/admin/log_directory';
import { diskUse } from './disk-use';

const online = (totalBytes: bigint, freeBytes: bigint) =>
  create(LogDirectorySchema, { totalBytes, freeBytes, sizeBytes: 7n });
const offline = create(LogDirectorySchema, { offline: true });

it('reports the fullest disk of a broker, and not the average', () => {
  expect(diskUse([online(1_000n, 900n), online(100n, 5n)])).toEqual({
    sizeBytes: 14n,
    usedFraction: 0.95,
    isAnyOffline: false,
  });
});

it('does not show unknown space as an empty disk', () => {
  expect(diskUse([])).toBeUndefined();
  expect(diskUse([offline, online(100n, 5n)])).toEqual({
    sizeBytes: undefined,
    usedFraction: 0.95,
    isAnyOffline: true,
  });
  expect(diskUse([offline, online(0n, 0n)])?.usedFraction).toBeUndefined();
});
