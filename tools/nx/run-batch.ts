// Runs one tool over the paths of several Nx tasks, and writes those that passed to `passed.json` (executor.cjs).
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { passedPaths, type ToolOutcome } from './passed-paths.ts';

interface Batch {
  target: keyof typeof TOOLS;
  /** Relative to the repository. */
  paths: string[];
  /** Arguments of the `nx` command that are meant for the tool. */
  args: string[];
  /** A temporary directory for reports. */
  directory: string;
}

/** The native compiler. The package `typescript` is the last version with an API, which ESLint and knip need. */
const TSC = 'node_modules/@typescript/native/bin/tsc';
/** Where the CI gate reads the number of tests. */
const JEST_REPORT = 'dist/ci/jest.json';

/** Runs a tool and shows its output. Returns its exit code and its standard output. */
async function run(command: string, args: string[]) {
  const child = spawn(command, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  let stdout = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout += text;
    process.stdout.write(text);
  });
  await once(child, 'close');
  return { code: child.exitCode, stdout };
}

/** `tsc -b` checks nothing that depends on a project with an error, so an error fails every task. */
async function typecheck({ paths, args }: Batch): Promise<ToolOutcome[]> {
  const { code } = await run(TSC, ['-b', '--stopBuildOnErrors', ...args, ...paths]);
  return [{ paths, isClean: code === 0, failedFiles: [] }];
}

function lint({ paths, args, directory }: Batch) {
  const libs = paths.filter((path) => path.startsWith('libs/'));
  // One TypeScript program for all libs, in about 3 GB. With a program per lib, the lower layers are analysed many times.
  const project = join(directory, 'tsconfig.json');
  const include = libs.flatMap((lib) => [resolve(lib, 'src'), resolve(lib, 'test')]);
  const compilerOptions = { typeRoots: [resolve('node_modules/@types')] };
  writeFileSync(
    project,
    JSON.stringify({ extends: resolve('tools/lint/tsconfig.libs.json'), compilerOptions, include }),
  );
  const oneProgram = ['projectService:false', `project:${project}`].flatMap((option) => ['--parser-options', option]);
  const eslint = async (some: string[], ...options: string[]): Promise<ToolOutcome> => {
    if (some.length === 0) return { paths: [], isClean: true, failedFiles: [] };
    const { code, stdout } = await run('eslint', ['--max-warnings', '0', '--no-color', ...options, ...args, ...some]);
    // ESLint prints the absolute path of each file with findings on a line. Any other code than 1 is its own failure.
    return { paths: some, isClean: code === 0, failedFiles: code === 1 ? (stdout.match(/^\/.*/gm) ?? []) : [] };
  };
  return Promise.all([eslint(libs, ...oneProgram), eslint(paths.filter((path) => !libs.includes(path)))]);
}

/** Prettier uses one core, so two processes take half of the paths each. */
function format({ paths, args }: Batch) {
  const halves = Map.groupBy(paths, (_, at) => at % 2).values();
  return Promise.all(
    [...halves].map(async (some): Promise<ToolOutcome> => {
      const { code, stdout } = await run('prettier', ['--list-different', ...args, ...some]);
      if (code === 1) console.error('The files above are not formatted. Run Prettier with --write.');
      return { paths: some, isClean: code === 0, failedFiles: code === 1 ? stdout.trim().split('\n') : [] };
    }),
  );
}

async function test({ paths, args, directory }: Batch): Promise<ToolOutcome[]> {
  const report = join(directory, 'jest.json');
  const patterns = paths.map((path) => `^${resolve(path).replace(/[^\w/-]/g, '\\$&')}/`);
  const { code } = await run('jest', [...patterns, '--passWithNoTests', '--json', '--outputFile', report, ...args]);
  if (!existsSync(report)) return [];
  mkdirSync(join(JEST_REPORT, '..'), { recursive: true });
  copyFileSync(report, JEST_REPORT);
  const { testResults, numTotalTestSuites }: JestReport = JSON.parse(readFileSync(report, 'utf8'));
  const isComplete = testResults.length === numTotalTestSuites;
  const failedFiles = testResults.filter(({ status }) => status === 'failed').map(({ name }) => name);
  return [{ paths, isClean: code === 0, failedFiles: isComplete ? failedFiles : [] }];
}

interface JestReport {
  numTotalTestSuites: number;
  testResults: { name: string; status: string }[];
}

const TOOLS = { typecheck, lint, format, test };

const batch: Batch = JSON.parse(process.argv[2] ?? '');
const outcomes = await TOOLS[batch.target](batch);
const passed = outcomes.flatMap((each) =>
  passedPaths({ ...each, failedFiles: each.failedFiles.map((file) => relative('.', file)) }),
);
writeFileSync(join(batch.directory, 'passed.json'), JSON.stringify(passed));
