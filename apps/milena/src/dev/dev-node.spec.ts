import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { layOutCluster } from './dev-layout';
import { writeNodeConfigs } from './dev-node';

const directory = mkdtempSync(join(tmpdir(), 'milena-dev-node-'));
afterAll(() => rmSync(directory, { recursive: true }));

it.each(['Doe, Jane', 'a\\,b', 'grün #1 = 100%', "it's $HOME"])('stores the logs in the directory %s', async (name) => {
  const data = join(directory, name);
  const counts = { controllers: 1, brokers: 1, gateways: 0, shims: 0, registries: 0 };
  const options = { ...counts, data, tiered: true, anyPort: true, json: true, demo: false, set: [] };
  const nodes = writeNodeConfigs(
    await layOutCluster(options),
    { ...options, config: {}, developmentDefaults: true },
    {},
  );
  expect(nodes.map(({ config }) => config.dataDirs)).toEqual([
    [join(data, 'controller-101')],
    [join(data, 'broker-1')],
  ]);
});
