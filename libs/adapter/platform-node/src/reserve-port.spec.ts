import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { portProblem, reservePort, reservePorts } from './reserve-port';

const HOST = '127.0.0.1';

describe('a reserved port', () => {
  it('can be listened on, and is not reserved again while nothing listens on it', async () => {
    const port = await reservePort();
    expect(await portProblem(HOST, port)).toBeUndefined();
    await expect(reservePort([port, port + 1])).rejects.toThrow(`no free port between ${port} and ${port}`);
  });

  it('is never a port that is in use', async () => {
    const server = createServer();
    await once(server.listen(0, HOST), 'listening');
    const { port } = server.address() as AddressInfo;
    try {
      expect(await portProblem(HOST, port)).toBe('EADDRINUSE');
      await expect(reservePort([port, port + 1])).rejects.toThrow('no free port');
    } finally {
      server.close();
    }
  });

  it('is never in the ephemeral range of outgoing connections', async () => {
    const ports = await reservePorts(20);
    expect(new Set(ports).size).toBe(20);
    expect(Math.max(...ports)).toBeLessThan(32_768);
  });
});
