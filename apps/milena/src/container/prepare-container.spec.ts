import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { formatContainer, prepareContainer } from './prepare-container';

describe('a dynamic controller whose bootstrap server may be another container', () => {
  let data: string;
  beforeEach(() => void (data = mkdtempSync(join(tmpdir(), 'milena-container-'))));
  afterEach(() => rmSync(data, { recursive: true }));

  async function format(more: NodeJS.ProcessEnv = {}): Promise<void> {
    const variables = {
      KAFKA_NODE_ID: '1',
      KAFKA_PROCESS_ROLES: 'controller',
      KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
      KAFKA_LISTENERS: 'CONTROLLER://:9093',
      KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: 'compose-service:9093',
      KAFKA_LOG_DIRS: data,
      ...more,
    };
    await formatContainer(await prepareContainer(variables), variables);
  }

  it('formats nothing, and names the variables that found or join a quorum', async () => {
    await expect(format()).rejects.toThrow(
      /KAFKA_ADVERTISED_LISTENERS.*CONTROLLER:\/\/compose-service:9093.*KAFKA_INITIAL_CONTROLLERS.*KAFKA_STORAGE_AUTO_FORMAT/,
    );
    expect(readdirSync(data)).toEqual([]);
  });

  it('founds a quorum if it advertises that address, and then starts again without it', async () => {
    await format({ KAFKA_ADVERTISED_LISTENERS: 'CONTROLLER://compose-service:9093' });
    expect(readdirSync(data)).toContain('meta.properties');
    await format();
  });

  it('leaves its directory to the running quorum if it is to join', async () => {
    await format({ KAFKA_STORAGE_AUTO_FORMAT: 'true' });
    expect(readdirSync(data)).toEqual([]);
  });
});
