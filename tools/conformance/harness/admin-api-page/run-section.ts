// Runs the commands of one section of the admin API page in bash, as a reader would paste them.
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { adminCallers } from '../clients/admin-callers.ts';
import type { AdminCall } from '../clients/admin-messages.ts';
import type { Cluster } from '../cluster.ts';
import { grpcurl } from '../prerequisites.ts';
import { expect, run } from '../process.ts';
import type { PageSection } from './read-page.ts';

/** Without this, curl exits with 0 on an HTTP error, and a pipeline hides a failed grpcurl. */
const prelude = 'set -eo pipefail; curl() { command curl --silent --show-error --fail-with-body "$@"; }';

/** What the hooks of a section get. */
export interface SectionContext {
  cluster: Cluster;
  /** Calls `Service/Method` with JSON over HTTP. */
  call: AdminCall;
  /** Replaces a text in the section's later commands. */
  substitute: (example: string, actual: string) => void;
  /** Runs `cleanUp` at the end of the section, also after a failure. */
  defer: (cleanUp: () => unknown) => void;
}

/** Hooks that run before a command, by the name of its method. */
export type BeforeHooks = Record<string, (page: SectionContext) => unknown>;

/** Hooks that run after a command, by the name of its method. */
export type AfterHooks = Record<string, (page: SectionContext, stdout: string) => unknown>;

/** What a file in `sections/` may export. */
interface SectionHooks {
  setUp?: BeforeHooks[string];
  tearDown?: BeforeHooks[string];
  before?: BeforeHooks;
  after?: AfterHooks;
  rejections?: Record<string, string>;
}

/** Returns `SectionContext.call` for the cluster's gateway. */
export function gatewayCaller(cluster: Cluster): AdminCall {
  return adminCallers['JSON over HTTP']({ http: cluster.listener('gateway', cluster.ids('gateway')[0]!, 'HTTP') });
}

/**
 * Runs a section's commands in order, and throws if one fails. The section `TopicService` takes its hooks from
 * `sections/topic-service.ts` if that file exists: `setUp(page)`, `tearDown(page)`, and by method name `before(page)`
 * and `after(page, stdout)`. Its `rejections` map a method that the example cluster must reject to a part of the error.
 */
export async function runSection(cluster: Cluster, { title, commands }: PageSection) {
  const file = join(import.meta.dirname, 'sections', `${title.replace(/\B[A-Z]/g, '-$&').toLowerCase()}.ts`);
  const {
    setUp,
    tearDown,
    before = {},
    after = {},
    rejections = {},
  }: SectionHooks = existsSync(file) ? await import(file) : {};
  const [gateway] = cluster.ids('gateway');
  const substitutions = new Map([
    ['localhost:9644', cluster.listener('gateway', gateway!, 'GRPC')],
    ['localhost:8080', cluster.listener('gateway', gateway!, 'HTTP')],
    ['localhost:9645', cluster.listener('registry', cluster.ids('registry')[0]!, 'GRPC')],
  ]);
  const cleanUps: (() => unknown)[] = [];
  const page: SectionContext = {
    cluster,
    call: gatewayCaller(cluster),
    substitute: (example, actual) => void substitutions.set(example, actual),
    defer: (cleanUp) => void cleanUps.unshift(cleanUp),
  };
  try {
    await setUp?.(page);
    for (const { text, method } of commands) {
      const name = method?.split('/')[1] ?? '';
      await before[name]?.(page);
      const command = [...substitutions].reduce((line, [from, to]) => line.replaceAll(from, to), text);
      const stdout = await runCommand(command, rejections[name]);
      await after[name]?.(page, stdout);
    }
    await tearDown?.(page);
  } finally {
    for (const cleanUp of cleanUps) await cleanUp();
  }
}

async function runCommand(command: string, rejection: string | undefined) {
  const env = { PATH: `${dirname(grpcurl())}:${process.env.PATH}` };
  const { code, stdout, stderr } = await run('bash', ['-c', `${prelude}\n${command}`], { env, anyExit: true });
  const isEndlessStream = command.includes('-max-time') && stderr.includes('DeadlineExceeded') && stdout.trim() !== '';
  const isExpected = rejection === undefined ? code === 0 || isEndlessStream : code !== 0 && stderr.includes(rejection);
  expect(isExpected, `exit code ${code} from\n${command}\n${stdout}${stderr}`);
  return stdout;
}
