import { checkRestoredTopic, type RestoredTopic } from './check-restored-topic.ts';

const record = (offset: number, key: string, value: string) => ({ partition: 0, offset, key, value });
const a0 = record(0, 'a', 'a0');
const b1 = record(1, 'b', 'b1');
const a2 = record(2, 'a', 'a2');
const b3 = record(3, 'b', 'b3');
const appended = record(4, 'c', 'c4');

function findings(topic: Partial<RestoredTopic>) {
  const defaults = {
    name: 't',
    isCompacted: false,
    deleted: [a0, b1, a2, b3],
    uploadedEnds: [3],
    appended: [],
    read: [],
  };
  return checkRestoredTopic({ ...defaults, ...topic }).findings.map(({ message }) => message);
}

it.each<[string, Partial<RestoredTopic>]>([
  ['all records', { appended: [appended], read: [a0, b1, a2, b3, appended] }],
  ['a new record in place of one that was not uploaded', { read: [a0, b1, a2, record(3, 'c', 'c3')] }],
  ['a compacted record', { isCompacted: true, read: [b1, a2] }],
])('passes a topic with %s', (_name, topic) => expect(findings(topic)).toEqual([]));

it.each<[string, Partial<RestoredTopic>, string]>([
  ['a lost end', { read: [a0, b1] }, 't-0 at offset 2'],
  ['a gap', { read: [b1, a2] }, 't-0 at offset 0'],
  ['a gap above the known uploads', { uploadedEnds: [1], read: [a0, b1, b3] }, 't-0 at offset 2'],
  ['a lost key', { isCompacted: true, read: [a2] }, 't-0 at offset 1'],
  ['new offsets', { isCompacted: true, read: [record(0, 'b', 'b1'), record(1, 'a', 'a2')] }, '3 uploaded records'],
  ['a lost new record', { appended: [appended], read: [a0, b1, a2, b3] }, 'after the deletion are lost'],
])('fails a topic with %s', (_name, topic, message) =>
  expect(findings(topic)).toEqual([expect.stringContaining(message)]),
);
