// Reads the commands and files of a manual page, so that a case runs what the page shows.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { milena, root, runMilena } from './cluster.ts';
import { expect, run, type RunOptions } from './process.ts';

/** Returns the text of a page of `docs`. */
export const readPage = (page: string) => readFileSync(join(root, 'docs', page), 'utf8');

/** Returns the contents of the code blocks in `language` on a page of `docs`. */
export function codeBlocks(page: string, language: string) {
  const text = readPage(page);
  return [...text.matchAll(new RegExp(`\`\`\`${language}\\n([^\`]*)\`\`\``, 'g'))].map(([, block]) => block!.trim());
}

/** Returns the `sh` blocks of a page. `expected` is the `text` block that directly follows one, if any. */
export function readSteps(page: string) {
  const blocks = readPage(page).matchAll(/^```sh\n(.*?)^```\n(?:\n```text\n(.*?)^```$)?/gms);
  return [...blocks].map(([, commands, expected]) => ({ commands: commands!, expected }));
}

/** Returns the lines of the code blocks in `language` on a page, block by block, with example values replaced. */
export function pageLines(page: string, language: string, values: Readonly<Record<string, string>>) {
  const replaced = (block: string) =>
    Object.entries(values).reduce((text, [from, to]) => text.replaceAll(from, to), block);
  return codeBlocks(page, language).map((block) => replaced(block).split(/\s*\n\s*/));
}

/** Returns the arguments of each `milena` command in the `sh` blocks of a page, with example values replaced. */
export function pageCommands(page: string, values: Readonly<Record<string, string>>) {
  const lines = pageLines(page, 'sh', values).flat();
  return lines.filter((line) => line.startsWith('milena ')).map((line) => line.split(' ').slice(1));
}

/**
 * Runs the `sh` blocks of a page in bash, with example values replaced. `functions` defines commands other than `milena`.
 */
export function pageRunner(
  page: string,
  {
    values,
    cwd,
    env,
    functions = '',
  }: { values: Record<string, string>; cwd: string; env?: NodeJS.ProcessEnv; functions?: string },
) {
  const blocks = pageLines(page, 'sh', values).map((lines) => lines.join('\n'));
  const notRun = new Set(blocks);
  const prelude = `milena() { '${process.execPath}' '${milena}' "$@"; }\n${functions}`;
  return {
    /** Runs the first block that matches `pattern`, expects its exit code, and returns all that it printed. */
    async step(pattern: RegExp, code = 0) {
      const block = blocks.find((each) => pattern.test(each));
      expect(block !== undefined, `${page} has no command that matches ${pattern}`);
      notRun.delete(block);
      const result = await run('bash', ['-ec', `${prelude}\n${block}`], {
        cwd,
        env,
        anyExit: true,
        timeoutMs: 180_000,
      });
      const printed = `${result.stdout}${result.stderr}`;
      expect(result.code === code, `${block}\nexited with ${result.code}, not ${code}\n${printed}`);
      return printed;
    },
    /** Fails if the page has a block that no step has run. */
    expectAllRun: () => expect(notRun.size === 0, `these commands of ${page} did not run:\n${[...notRun].join('\n')}`),
  };
}

/** Runs `milena` with JSON output, and expects an exit code. `json` is undefined if the command printed nothing. */
export async function milenaExits<Output = unknown>(
  code: number,
  args: readonly string[],
  options: RunOptions = {},
): Promise<{ json: Output; stderr: string }> {
  const result = await runMilena([...args, '-o', 'json'], { ...options, anyExit: true });
  const printed = `${result.stdout.slice(0, 3_000)}\n${result.stderr}`;
  expect(result.code === code, `milena ${args.join(' ')} exited with ${result.code}, not ${code}\n${printed}`);
  return { json: result.stdout === '' ? undefined : JSON.parse(result.stdout), stderr: result.stderr };
}
