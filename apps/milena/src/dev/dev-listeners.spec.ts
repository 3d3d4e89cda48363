import { nodeListeners } from './dev-listeners';

const STORED = {
  controller: { CONTROLLER: '127.0.0.1:9093', monitor: '127.0.0.1:9405' },
  broker: { PLAINTEXT: '127.0.0.1:9092', INTERNAL: '127.0.0.1:9094', monitor: '127.0.0.1:9404' },
  gateway: { GRPC: '127.0.0.1:9644', HTTP: '127.0.0.1:8080', monitor: '127.0.0.1:9406' },
} as const;

function keysOf(role: keyof typeof STORED, hosts = {}, settings = {}) {
  const { keys } = nodeListeners(role, STORED[role], hosts, settings);
  return Object.fromEntries(Object.entries(keys).filter(([key]) => key !== 'monitor.listeners'));
}

describe('the listeners of a dev cluster', () => {
  it('listen on the given address only if they are for clients', () => {
    const hosts = { listen: '0.0.0.0', advertise: 'laptop' };
    expect(keysOf('controller', hosts)).toEqual({ listeners: 'CONTROLLER://127.0.0.1:9093' });
    expect(keysOf('gateway', hosts)).toEqual({ 'admin.listeners': 'GRPC://0.0.0.0:9644,HTTP://0.0.0.0:8080' });
    expect(keysOf('broker', hosts)).toEqual({
      listeners: 'PLAINTEXT://0.0.0.0:9092,INTERNAL://127.0.0.1:9094',
      'advertised.listeners': 'PLAINTEXT://laptop:9092',
    });
    expect(nodeListeners('broker', STORED.broker, hosts, {}).listeners).toEqual(STORED.broker);
  });

  it('get a setting only on the nodes that have them', () => {
    const settings = {
      listeners: 'PLAINTEXT://localhost:19092,DOCKER://:29092',
      'advertised.listeners': 'DOCKER://kafka:29092',
      'num.partitions': '3',
    };
    expect(keysOf('controller', {}, settings)).toEqual({
      listeners: 'CONTROLLER://127.0.0.1:9093',
      'num.partitions': '3',
    });
    expect(Object.keys(keysOf('gateway', {}, settings))).toEqual(['admin.listeners', 'num.partitions']);
    expect(keysOf('broker', {}, settings)).toEqual({
      listeners: 'PLAINTEXT://localhost:19092,INTERNAL://127.0.0.1:9094,DOCKER://:29092',
      'advertised.listeners': 'DOCKER://kafka:29092',
      'num.partitions': '3',
    });
  });

  it('keep the port of a controller, which the quorum has stored', () => {
    expect(() => keysOf('controller', {}, { listeners: 'CONTROLLER://127.0.0.1:1' })).toThrow('cannot be changed');
  });
});
