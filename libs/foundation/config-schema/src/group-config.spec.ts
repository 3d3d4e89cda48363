import { validateGroupConfig } from './group-config';
import { resolveServerConfig } from './resolve-server-config';

function validationError(key: string, text: string, server: Readonly<Record<string, string>> = {}) {
  const keys = { 'process.roles': 'broker', 'node.id': '1', 'controller.listener.names': 'C', ...server };
  const origin = { source: 'file', place: 'f:1' } as const;
  const resolved = resolveServerConfig(
    Object.entries(keys).map(([name, value]) => ({ key: name, text: value, origin })),
  );
  if (!resolved.ok) throw new Error(JSON.stringify(resolved.problems));
  const checked = validateGroupConfig([[key, text]], resolved.config);
  return checked.ok ? undefined : `${checked.error.code} ${checked.error.message}`;
}

describe('group configs', () => {
  it.each([
    ['consumer.session.timeout.ms', ['45000', '60000'], ['44999', '60001', 'x', '']],
    ['share.delivery.count.limit', ['2', '10'], ['1', '11']],
    [
      'share.auto.offset.reset',
      ['earliest', 'latest', 'by_duration:PT1H'],
      ['', 'none', 'by_duration:x', 'by_duration:P'],
    ],
    ['share.isolation.level', ['read_committed'], ['READ_COMMITTED']],
    ['streams.assignor.name', ['sticky'], ['', 'other']],
    ['streams.num.standby.replicas', ['0', '2'], ['3', '-1']],
    ['errors.deadletterqueue.topic.name', ['', 'dlq.orders'], []],
    ['retention.ms', [], ['5']],
  ])('accepts the same values for %s as Kafka', (key, good, bad) => {
    expect(good.map((text) => validationError(key, text))).toEqual(good.map(() => undefined));
    expect(bad.map((text) => validationError(key, text))).toEqual(
      bad.map(() => expect.stringMatching(/^INVALID_CONFIG/)),
    );
  });

  it('enforces the bounds of the broker configs', () => {
    const server = { 'group.consumer.max.session.timeout.ms': '90000' };
    expect(validationError('consumer.session.timeout.ms', '90000', server)).toBeUndefined();
    expect(validationError('consumer.session.timeout.ms', '90001', server)).toContain(
      'group.consumer.max.session.timeout.ms',
    );
  });
});
