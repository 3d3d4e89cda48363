import { cpSync } from 'node:fs';
import { join } from 'node:path';
import type { Note } from '../harness/case-context.ts';
import { root } from '../harness/cluster.ts';
import { npm, withPackage } from '../harness/package/install.ts';
import { windowsNodes, wineRoot } from '../harness/prerequisites.ts';
import { capture } from '../harness/process.ts';
import { withWine } from '../harness/wine.ts';

export const title = 'the packed milena-kafka works with Node for Windows under Wine, also with Jest and Vitest';
export const needs = ['wine'];
export const tier = 'full';
export const timeoutMs = 1_200_000;
export const covers = ['tools/smoke/'];

/** The command that runs the tests of each example. */
const EXAMPLES = {
  'express-jest': ['node_modules/jest/bin/jest.js'],
  'nest-vitest': ['node_modules/vitest/vitest.mjs', 'run'],
};

export const run = (note: Note) =>
  withPackage(({ directory, tarball }) =>
    withWine({ rootDirectory: wineRoot(), directory }, async (wine) => {
      cpSync(join(root, 'tools', 'smoke'), join(directory, 'smoke'), { recursive: true });
      for (const node of windowsNodes)
        note(capture(/(.* on win32-x64: .*)/, await wine('.', node, 'smoke/smoke.mjs', 'package', 'project')));
      const node = windowsNodes[windowsNodes.length - 1]!;
      for (const file of ['handle', 'faults', 'registry']) {
        const output = await wine('project', node, '--expose-gc', '--test-reporter=tap', `${file}.test.mjs`);
        note(`${file}: ${capture(/# pass (\d+)/, output)} tests`);
      }
      for (const [name, command] of Object.entries(EXAMPLES)) {
        cpSync(join(root, 'docs', 'examples', name), join(directory, name), { recursive: true });
        await npm(join(directory, name), 'install', '--save-dev', '--os=win32', '--cpu=x64', tarball);
        note(`${name}: ${capture(/Tests.*?(\d+ passed)/, await wine(name, node, ...command))}`);
      }
    }),
  );
