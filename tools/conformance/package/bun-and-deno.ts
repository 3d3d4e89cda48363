import { join } from 'node:path';
import type { Note } from '../harness/case-context.ts';
import { root } from '../harness/cluster.ts';
import { withPackage } from '../harness/package/install.ts';
import { bun, deno } from '../harness/prerequisites.ts';
import { capture, expect, run as runCommand } from '../harness/process.ts';

export const title = 'the packed milena-kafka passes the smoke test with Node, Bun and Deno';
export const needs = ['bunAndDeno'];
export const tier = 'affected';
export const timeoutMs = 240_000;
export const covers = ['tools/package/', 'tools/smoke/'];

export const run = (note: Note) =>
  withPackage(async ({ project }) => {
    const smoke = [join(root, 'tools', 'smoke', 'smoke.mjs'), 'package', project];
    const env = { NODE_OPTIONS: '', DENO_NO_UPDATE_CHECK: '1', DO_NOT_TRACK: '1' };
    for (const [runtime, ...args] of [[process.execPath], [bun()], [deno(), 'run', '-A']]) {
      const options = { cwd: project, env, timeoutMs, anyExit: true };
      const { code, stdout, stderr } = await runCommand(runtime!, [...args, ...smoke], options);
      expect(code === 0, `${runtime}: exit ${code}\n${stdout}\n${stderr}`);
      note(capture(/(.* passed, 0 failed)/, stdout));
    }
  });
