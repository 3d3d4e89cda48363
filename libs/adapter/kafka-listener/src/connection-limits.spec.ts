import { resolveServerConfig } from '@milena/config-schema';
import { connectionLimits } from './connection-limits';

describe('connections.max.idle.ms', () => {
  it.each([
    ['-1', Infinity],
    ['0', 0],
    ['9223372036854775807', Number.MAX_SAFE_INTEGER],
  ])('of %s is an idle timeout of %s ms', (value, idleTimeoutMs) => {
    const given = { 'process.roles': 'broker', 'node.id': '1', 'controller.listener.names': 'C' };
    const origin = { source: 'file', place: 'f:1' } as const;
    const entries = Object.entries({ ...given, 'connections.max.idle.ms': value });
    const resolved = resolveServerConfig(entries.map(([key, text]) => ({ key, text, origin })));
    expect(resolved.ok && connectionLimits(resolved.config)).toMatchObject({ idleTimeoutMs });
  });
});
