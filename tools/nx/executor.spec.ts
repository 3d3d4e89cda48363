import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { batch } from './executor.cjs';

/** Stands for run-batch.ts: it records each batch, and passes its paths unless it has arguments. */
const RECORDER = `
import { appendFileSync, writeFileSync } from 'node:fs';
const { paths, args, directory } = JSON.parse(process.argv[3]);
appendFileSync('batches', paths + ' with [' + args + ']\\n');
writeFileSync(directory + '/passed.json', JSON.stringify(args.length === 0 ? paths : []));
`;

it('does not run a dependency with the arguments of another task, because Nx caches it as run without them', async () => {
  const root = mkdtempSync(join(tmpdir(), 'milena-executor-'));
  try {
    mkdirSync(join(root, 'tools/runtime'), { recursive: true });
    writeFileSync(join(root, 'tools/runtime/exec.mjs'), RECORDER);
    const task = (project: string, args: string[]) => ({
      id: project,
      target: { project, target: 'test' },
      overrides: { __overrides_unparsed__: args },
    });
    const tasks = { raft: task('raft', ['-t', 'vote']), log: task('log', []), model: task('model', []) };
    const context = { root, projectsConfigurations: { projects: {} } };
    const results: unknown = await Reflect.apply(batch, undefined, [{ tasks }, {}, {}, context]);
    expect(readFileSync(join(root, 'batches'), 'utf8')).toBe('raft with [-t,vote]\nlog,model with []\n');
    expect(results).toMatchObject({ raft: { success: false }, log: { success: true }, model: { success: true } });
  } finally {
    rmSync(root, { recursive: true });
  }
});
