import { assignDirectoriesRpc } from '@milena/cluster-protocol';
import { success, ZERO_UUID } from '@milena/model';
import { createRecordingLogger, createVirtualTime } from '@milena/platform/testing';
import type { Partition } from '../partition/partition';
import { AssignmentsManager } from './assignments-manager';

describe('AssignmentsManager', () => {
  it('waits without a warning until the broker has registered', async () => {
    const time = createVirtualTime();
    const logger = createRecordingLogger();
    const sentEpochs: number[] = [];
    let brokerEpoch = -1;
    const manager = new AssignmentsManager({
      nodeId: 1,
      principal: '',
      brokerEpoch: () => brokerEpoch,
      controllerChannel: {
        unary(_method, request) {
          sentEpochs.push(assignDirectoriesRpc.decodeRequest(request).brokerEpoch);
          return Promise.resolve({ ok: true, value: assignDirectoriesRpc.encodeResponse(success(null)) });
        },
        close: () => {},
      },
      timers: time.timers,
      logger,
    });
    const replica = { topicId: ZERO_UUID, topicPartition: { partition: 0 }, directory: { id: ZERO_UUID } };
    manager.enqueue(replica as Partition);
    await time.advance(1_000);
    brokerEpoch = 7;
    await time.advance(10_000);
    expect(sentEpochs).toEqual([7]);
    expect(logger.lines).toEqual([]);
  });
});
