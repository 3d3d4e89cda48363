// The Nx executor of the targets that every project has. Nx passes it all tasks of a target that are not cached, and it
// runs the tool once for all of them (decision 94). `npx nx` loads this file with the caller's Node, so it is JavaScript.
const { spawnSync } = require('node:child_process');
const { existsSync, mkdtempSync, readFileSync, rmSync } = require('node:fs');
const { tmpdir } = require('node:os');
const { join } = require('node:path');

/** @typedef {import('nx/src/devkit-exports').ExecutorContext} Context */
/** @typedef {{ project: string, paths?: string[] }} Task `paths` are what the tool checks; default: the project's root. */

/**
 * Runs tools/nx/run-batch.ts under the pinned Node, and returns for each task whether it passed.
 * @param {string} target
 * @param {Task[]} tasks
 * @param {unknown} args The arguments for the tool, if any.
 * @param {Context} context
 */
function runBatch(target, tasks, args, { root, projectsConfigurations: { projects } }) {
  const pathsOf = tasks.map(({ project, paths }) => paths ?? [projects[project]?.root ?? project]);
  const directory = mkdtempSync(join(tmpdir(), 'milena-nx-'));
  const batch = JSON.stringify({ target, paths: [...new Set(pathsOf.flat())], args: args ?? [], directory });
  const command = ['tools/runtime/exec.mjs', 'tools/nx/run-batch.ts', batch];
  // Nx forces colours on its tasks, which the programs that specs start would inherit.
  const env = { ...process.env, FORCE_COLOR: undefined };
  spawnSync(process.execPath, command, { cwd: root, env, stdio: ['ignore', 'inherit', 'inherit'] });
  const result = join(directory, 'passed.json');
  /** @type {string[]} */
  const passed = existsSync(result) ? JSON.parse(readFileSync(result, 'utf8')) : [];
  rmSync(directory, { recursive: true });
  return pathsOf.map((paths) => paths.every((path) => passed.includes(path)));
}

/** @type {import('nx/src/devkit-exports').TaskGraphExecutor<{ paths?: string[] }>} */
exports.batch = async (graph, options, _overrides, context) => {
  const all = Object.values(graph.tasks);
  // A task that runs only as a dependency has no arguments, and Nx caches it as such. It must not get those of another.
  const argsOf = (/** @type {(typeof all)[number]} */ { overrides }) =>
    JSON.stringify(overrides.__overrides_unparsed__ ?? []);
  const results = [...new Set(all.map(argsOf))].flatMap((args) => {
    const tasks = all.filter((task) => argsOf(task) === args);
    const passed = runBatch(
      tasks[0]?.target.target ?? '',
      tasks.map(({ id, target }) => ({ ...options[id], project: target.project })),
      JSON.parse(args),
      context,
    );
    return tasks.map(({ id }, at) => [id, { success: passed[at] === true, terminalOutput: '' }]);
  });
  return Object.fromEntries(results);
};

/**
 * Runs one task, for `--batch=false`.
 * @type {import('nx/src/devkit-exports').PromiseExecutor<{ paths?: string[], __unparsed__?: string[] }>}
 */
exports.single = async (options, context) => {
  const task = { ...options, project: context.projectName ?? '' };
  return { success: runBatch(context.targetName ?? '', [task], options.__unparsed__, context)[0] === true };
};
