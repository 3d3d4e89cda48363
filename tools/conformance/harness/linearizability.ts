// Bundles the simulation's linearizability checker, for use on histories of real processes.
import { join } from 'node:path';
import { build, type StdinOptions } from 'esbuild';
import type { checkLinearizable } from '../../../libs/harness/simulation/src/linearizability/check-linearizable.ts';
import type { registerModel } from '../../../libs/harness/simulation/src/linearizability/register-model.ts';
import type { topicModel } from '../../../libs/harness/simulation/src/linearizability/topic-model.ts';
import { root } from './cluster.ts';

const directory = 'libs/harness/simulation/src/linearizability';

/** `checkLinearizable` and the models `topicModel` and `registerModel`. */
export async function loadChecker(): Promise<{
  checkLinearizable: typeof checkLinearizable;
  topicModel: typeof topicModel;
  registerModel: typeof registerModel;
}> {
  const contents = ['check-linearizable', 'topic-model', 'register-model']
    .map((file) => `export * from './${directory}/${file}';`)
    .join('\n');
  const stdin: StdinOptions = { contents, resolveDir: root, loader: 'ts' };
  const { outputFiles } = await build({ stdin, bundle: true, write: false, format: 'esm', absWorkingDir: join(root) });
  return import(`data:text/javascript;base64,${Buffer.from(outputFiles[0]!.contents).toString('base64')}`);
}
