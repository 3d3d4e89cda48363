import { BULK_TOPIC, LARGE_TOPIC, VARIANTS } from '../clients/workload.ts';
import { History } from '../history.ts';
import type { Period } from '../run-step.ts';
import { checkThroughput } from './check-throughput.ts';

const record = { client: 'bulk', partition: 0, offset: 0, producer: 'bulk', sequence: 0, sentAt: 0 };

/** Each period lasts a second, and has that many megabytes. */
function findings(periods: [Period['type'], number][], { topic = BULK_TOPIC, variant = 'high-throughput' } = {}) {
  const history = new History(() => {});
  const timeline = periods.map(([type, megabytes], index) => {
    const from = index * 1_000;
    history.add({ ...record, type: 'ack', topic, at: from, bytes: megabytes * 1e6 });
    return { type, title: '', from, until: from + 1_000, mayLoseAcks1In: [], notes: [] };
  });
  return checkThroughput(history, timeline, VARIANTS[variant]!).findings.map(({ message }) => message);
}

it('passes a run in which one fault stops the producer', () =>
  expect(
    findings([
      ['fault', 0],
      ['fault', 2],
      ['quiet', 4],
    ]),
  ).toEqual([]));

it('fails one slow quiet period, however fast the others are', () =>
  expect(
    findings([
      ['quiet', 3.9],
      ['quiet', 6],
    ]),
  ).toEqual([expect.stringMatching(/^1 quiet periods .*: 3.9 MB\/s$/)]));

it('fails a run whose faults met little load', () =>
  expect(
    findings([
      ['fault', 0.9],
      ['quiet', 5],
    ]),
  ).toEqual([expect.stringMatching(/^the faults/)]));

it('does not count other topics', () => expect(findings([['quiet', 5]], { topic: LARGE_TOPIC })).toHaveLength(1));

it('expects no rate of the default variant', () =>
  expect(findings([['quiet', 0]], { variant: 'default' })).toEqual([]));
