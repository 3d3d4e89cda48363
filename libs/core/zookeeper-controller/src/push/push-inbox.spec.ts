import { offset, ZERO_UUID, type Result } from '@milena/model';
import { PushInbox, type PushedChange } from './push-inbox';
import type { PushedRecord, PushRequest } from './push-request';

const OLD_TOPIC = 'AQEBAQEBAQEBAQEBAQEBAQ';
const NEW_TOPIC = 'AgICAgICAgICAgICAgICAg';

function push(sequence: number, changes: Partial<PushRequest> = {}): PushRequest {
  return {
    type: 'UpdateMetadata',
    controllerId: 1,
    controllerEpoch: 5,
    brokerId: 2,
    brokerEpoch: offset(20),
    sequence,
    isFull: sequence === 0,
    isLast: true,
    metadataOffset: offset(100 + 10 * sequence),
    records: [],
    ...changes,
  };
}

function topic(topicId: string): readonly PushedRecord[] {
  const lists = { replicas: [2], isr: [2], addingReplicas: [], removingReplicas: [], directories: [ZERO_UUID] };
  const state = { leader: 2, leaderEpoch: 0, partitionEpoch: 0, leaderRecoveryState: 'RECOVERED' as const };
  return [
    { type: 'TopicRecord', name: 't', topicId },
    { type: 'PartitionRecord', topicId, partitionId: 0, ...lists, ...state },
  ];
}

const codeOf = (result: Result<PushedChange | undefined>) => (result.ok ? 'NONE' : result.error.code);

describe('a broker that receives pushes from controllers', () => {
  it('rejects a stale controller epoch and a stale broker epoch', () => {
    const inbox = new PushInbox(2);
    expect(codeOf(inbox.take(push(0)))).toBe('NONE');
    expect(codeOf(inbox.take(push(0, { controllerEpoch: 6 })))).toBe('NONE');
    expect(codeOf(inbox.take(push(1)))).toBe('STALE_CONTROLLER_EPOCH');
    inbox.registered(offset(30));
    expect(codeOf(inbox.take(push(1, { controllerEpoch: 6 })))).toBe('STALE_BROKER_EPOCH');
    expect(codeOf(inbox.take(push(0, { controllerEpoch: 6, brokerEpoch: offset(30) })))).toBe('NONE');
    expect(codeOf(inbox.take(push(1, { controllerEpoch: 6, brokerId: 3 })))).toBe('INVALID_REQUEST');
  });

  it('accepts requests only in sequence, and applies each once', () => {
    const inbox = new PushInbox(2);
    expect(codeOf(inbox.take(push(1)))).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER');
    expect(codeOf(inbox.take(push(0, { isFull: false })))).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER');
    expect(inbox.take(push(0, { isLast: false, records: topic(NEW_TOPIC) }))).toEqual({ ok: true, value: undefined });
    expect(inbox.take(push(0, { isLast: false, records: topic(NEW_TOPIC) }))).toEqual({ ok: true, value: undefined });
    expect(codeOf(inbox.take(push(2)))).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER');
    const taken = inbox.take(push(1, { isFull: true }));
    expect(taken).toMatchObject({ ok: true, value: { isSnapshot: true, records: topic(NEW_TOPIC) } });
  });

  it('accepts only a full image after a change that does not apply to its metadata', () => {
    const inbox = new PushInbox(2);
    expect(codeOf(inbox.take(push(0)))).toBe('NONE');
    const [, partition] = topic(NEW_TOPIC);
    const contradiction = push(1, { records: partition === undefined ? [] : [partition] });
    for (let time = 0; time < 2; time++) expect(codeOf(inbox.take(contradiction))).toBe('INVALID_RECORD');
    expect(codeOf(inbox.take(push(2)))).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER');
    const taken = inbox.take(push(2, { isFull: true, records: topic(NEW_TOPIC) }));
    expect(taken).toMatchObject({ ok: true, value: { isSnapshot: true, records: topic(NEW_TOPIC) } });
    expect(codeOf(inbox.take(push(3)))).toBe('NONE');
  });

  it('leaves a re-created topic intact on a StopReplica for the old topic id', () => {
    const inbox = new PushInbox(2);
    expect(codeOf(inbox.take(push(0, { records: topic(NEW_TOPIC) })))).toBe('NONE');
    const stop: PushedRecord = { type: 'RemoveTopicRecord', topicId: OLD_TOPIC };
    expect(inbox.take(push(1, { type: 'StopReplica', records: [stop] }))).toMatchObject({
      value: { records: [{ type: 'NoOpRecord' }] },
    });
    const stopNew: PushedRecord = { type: 'RemoveTopicRecord', topicId: NEW_TOPIC };
    expect(inbox.take(push(2, { type: 'StopReplica', records: [stopNew] }))).toMatchObject({
      value: { records: [stopNew] },
    });
  });
});
