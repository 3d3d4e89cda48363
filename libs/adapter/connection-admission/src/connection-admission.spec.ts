import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { resolveServerConfig, withoutDynamicConfigs } from '@milena/config-schema';
import { noMeter, silentLogger, type Meter } from '@milena/platform';
import type { Handshake } from '@milena/tls';
import { admissionLimits } from './admission-limits';
import { ConnectionAdmission, type AdmittedConnection, type ConnectionAdmissionOptions } from './connection-admission';

class FakeSocket extends EventEmitter {
  destroyed = false;
  admitted: AdmittedConnection | undefined;

  constructor(readonly remoteAddress: string) {
    super();
  }

  destroy(): void {
    this.destroyed = true;
    this.emit('close');
  }
}

function resolve(keys: Record<string, string>) {
  const given = { 'process.roles': 'broker', 'node.id': '1', 'controller.listener.names': 'C', ...keys };
  const origin = { source: 'file', place: 'f:1' } as const;
  return resolveServerConfig(Object.entries(given).map(([key, text]) => ({ key, text, origin })));
}

function fixture(keys: Record<string, string>, options: Partial<ConnectionAdmissionOptions> = {}) {
  const resolved = resolve(keys);
  if (!resolved.ok) throw new Error(JSON.stringify(resolved.problems));
  const rejected: unknown[] = [];
  const meter: Meter = {
    ...noMeter,
    counter: (_name, _help, labels) => ({ add: () => void rejected.push(labels?.['reason']) }),
  };
  const limits = admissionLimits(withoutDynamicConfigs(resolved.config), 10_000);
  const admission = new ConnectionAdmission({
    listener: 'L',
    limits,
    logger: silentLogger,
    meter,
    ipThrottleMs: () => 0,
    ...options,
  });
  const open = (ip = '10.0.0.1', handshake?: Handshake): FakeSocket => {
    const socket = new FakeSocket(ip);
    admission.admit(socket as unknown as Socket, handshake, (admitted) => (socket.admitted = admitted));
    return socket;
  };
  const authenticated = (ip?: string, kind: 'client' | 'service' = 'client'): FakeSocket => {
    const socket = open(ip);
    socket.admitted?.authenticate(kind);
    return socket;
  };
  return { admission, rejected, open, authenticated };
}

const closed = (...sockets: readonly FakeSocket[]): boolean[] => sockets.map(({ destroyed }) => destroyed);

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

describe.each([
  ['max.connections', 'max_connections'],
  ['max.connections.per.ip', 'max_connections_per_ip'],
])('%s', (key, reason) => {
  it('evicts the oldest unauthenticated connection, and rejects a connection only if there is none', () => {
    const { open, authenticated, rejected } = fixture({ [key]: '3' });
    const client = authenticated();
    const oldest = open();
    const newer = open();
    const second = authenticated();
    expect(closed(client, oldest, newer, second)).toEqual([false, true, false, false]);
    expect(oldest.admitted?.authenticate('client')).toBe(false);
    expect(closed(authenticated(), newer, open())).toEqual([false, true, true]);
    expect(rejected).toEqual(['evicted', 'evicted', reason]);
    client.destroy();
    expect(closed(open())).toEqual([false]);
  });

  it('admits services to a shared port that clients have filled and that is flooded', () => {
    const { admission, open, authenticated } = fixture({ [key]: '1' }, { isShared: true });
    const client = authenticated();
    const service = authenticated(undefined, 'service');
    for (let count = 0; count < 1_000; count += 1) open();
    expect(admission.openCount).toBe(102);
    const later = [authenticated(undefined, 'service'), authenticated()];
    expect(closed(client, service, ...later)).toEqual([false, false, false, true]);
  });
});

describe('connection admission', () => {
  it('evicts from the IP address that has the most unauthenticated connections', () => {
    const { open } = fixture({ 'max.connections': '3' });
    const sockets = ['10.0.0.1', '10.0.0.2', '10.0.0.2', '10.0.0.3'].map((ip) => open(ip));
    expect(closed(...sockets)).toEqual([false, true, false, false]);
  });

  it('applies an override to every spelling of its IP address, and 0 to services too', () => {
    const overrides = '10.0.0.1:2, 0:0:0:0:0:0:0:1:0';
    const keys = { 'max.connections.per.ip': '1', 'max.connections.per.ip.overrides': overrides };
    const { open, authenticated } = fixture(keys, { isShared: true });
    const sockets = ['10.0.0.1', '::ffff:10.0.0.1', '10.0.0.1', '10.0.0.2', '10.0.0.2'].map((ip) => authenticated(ip));
    expect(closed(...sockets, open('::1'))).toEqual([false, false, true, false, true, true]);
  });

  it.each(['host:1', '10.0.0.1', '10.0.0.256:1', '10.0.0.1:-1', '1:2:3'])('rejects the override %s', (text) => {
    const key = 'max.connections.per.ip.overrides';
    expect(resolve({ [key]: text })).toMatchObject({ ok: false, problems: [{ key }] });
  });

  it('delays connections above the creation rate, and rejects those that would wait more than ten seconds', () => {
    const { open, rejected } = fixture({ 'max.connection.creation.rate': '2' });
    const sockets = Array.from({ length: 23 }, () => open());
    const served = (): number => sockets.filter(({ admitted }) => admitted !== undefined).length;
    expect([served(), rejected]).toEqual([2, ['creation_rate']]);
    jest.advanceTimersByTime(1_000);
    expect(served()).toBe(4);
  });

  it('holds a connection above the quota of its IP address, then closes it without a handshake', () => {
    const { open, rejected } = fixture({}, { ipThrottleMs: () => 500 });
    const handshake = jest.fn();
    const socket = open(undefined, handshake);
    expect(closed(socket)).toEqual([false]);
    jest.advanceTimersByTime(500);
    expect([closed(socket), rejected, handshake.mock.calls]).toEqual([[true], ['ip_quota'], []]);
  });

  it('closes only the connections that are not served yet when the listener stops', () => {
    const { admission, open } = fixture({});
    const sockets = [open(), open(undefined, () => new Promise(() => undefined))];
    admission.closePending();
    expect([closed(...sockets), admission.openCount]).toEqual([[false, true], 1]);
  });
});
