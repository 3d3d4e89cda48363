import { deleteRecords } from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import type { AuditEvent } from '@milena/security';
import { EVENTS, FakeBroker } from '../testing/fake-broker';

it("rejects a change that does not fit into the principal's audit budget, and does not apply it", async () => {
  const events: AuditEvent[] = [];
  const broker = new FakeBroker({}, { audit: (event) => events.push(event), admitChange: () => events.length === 0 });
  const request = { topics: [{ name: EVENTS.name, partitions: [{ partitionIndex: 0, offset: 5 }] }], timeoutMs: 900 };
  const send = async () => (await broker.call(deleteRecords, 2, request)).topics[0]?.partitions[0]?.errorCode;
  expect([await send(), await send()]).toEqual([0, errorCode('THROTTLING_QUOTA_EXCEEDED')]);
  expect(broker.deletions).toHaveLength(1);
  expect(events).toMatchObject([{ event: 'change', principal: 'User:alice', api: 'DeleteRecords', errors: [] }]);
});
