// `npm run lab`: runs the same experiments in ZooKeeper mode and with KRaft (docs/internals/zookeeper-and-kraft.md).
// Unlike the benchmarks of `npm run bench`, the lab has no network of its own, because it may use an external ZooKeeper.
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { loadSource, root } from '../../generate/load-source.ts';
import type * as Lab from './main.ts';

execFileSync(process.execPath, [join(root, 'tools', 'build', 'if-changed.ts')], {
  cwd: root,
  stdio: ['ignore', 2, 2],
});
const { main }: typeof Lab = await loadSource('tools/bench/lab/main.ts');
await main(join(root, 'dist', 'apps', 'milena', 'main.js'));
