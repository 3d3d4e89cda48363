import { checkConfigChanges } from './check-config-changes';

type Type = Parameters<typeof checkConfigChanges>[0]['type'];

/** Checks `key=value`, or the deletion of `key`, on a resource with two replicas that has two configs of its own. */
function check(type: Type, change: string) {
  const [name = '', value] = change.split('=');
  const ownKeys = new Set(['plugin.key', 'segment.ms']);
  return checkConfigChanges({ type, ownKeys, replicationFactor: 2 }, [{ name, value }]);
}

it.each<[Type, string, string]>([
  ['BROKER', 'num.partitons=3', 'unknown broker config num.partitons, did you mean num.partitions?'],
  ['BROKER', 'segment.ms=1', 'unknown broker config segment.ms, did you mean log.roll.ms?'],
  ['BROKER', 'constructor=1', 'unknown broker config constructor'],
  ['BROKER', 'log.retention.mss', 'unknown broker config log.retention.mss, did you mean log.retention.ms?'],
  ['TOPIC', 'retension.ms', 'unknown topic config retension.ms, did you mean retention.ms?'],
  [
    'GROUP',
    'share.auto.offset.rest=1',
    'unknown group config share.auto.offset.rest, did you mean share.auto.offset.reset?',
  ],
])('rejects %s %s', (type, change, message) => {
  expect(check(type, change)).toEqual({ ok: false, error: { code: 'INVALID_CONFIG', message } });
});

it.each<[Type, string, string]>([
  ['TOPIC', 'retention.ms', 'is not set at this level'],
  ['TOPIC', 'min.insync.replicas=3', 'requires only 2 replica(s)'],
  ['TOPIC', 'preallocate=true', 'has no effect: '],
  ['BROKER', 'listener.name.clients.max.connections=5', 'has no effect'],
])('warns of %s %s', (type, change, warning) => {
  expect(check(type, change)).toEqual({ ok: true, value: [expect.stringContaining(warning)] });
});

it.each<[Type, string]>([
  ['TOPIC', 'min.insync.replicas=2'],
  ['TOPIC', 'segment.ms'],
  ['BROKER', 'log.retention.ms=1'],
  ['BROKER', 'plugin.key'],
])('accepts %s %s without a warning', (type, change) => {
  expect(check(type, change)).toEqual({ ok: true, value: [] });
});

it('accepts every deletion if the configs of the resource are not known', () => {
  const deletion = { name: 'plugin.key', value: undefined };
  expect(checkConfigChanges({ type: 'BROKER', ownKeys: undefined }, [deletion])).toEqual({ ok: true, value: [] });
});
