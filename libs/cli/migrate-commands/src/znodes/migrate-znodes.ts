import {
  CommandFailure,
  dataText,
  printable,
  printObject,
  printRows,
  type Column,
  type OutputFormat,
} from '@milena/cli-runtime';
import { withZookeeper } from '@milena/cli-runtime/zookeeper';
import { callTo, isZnodePath, parseConnectString } from '@milena/zookeeper';
import type { Finding, PassReport } from './pass-report';
import { checkShim } from './shim-target';
import { TreePass, type TreePassOptions } from './tree-pass';

const NOT_PRESERVED =
  'Versions, zxids and timestamps are not preserved. Container and TTL znodes become persistent znodes, because ZooKeeper does not show these types to clients.';

export interface MigrateZnodesOptions {
  /** Connect string of the source. Its chroot selects the subtree to copy. */
  readonly from: string;
  readonly fromConfig?: string;
  /** Connect string of the shim. Its chroot is the path of the copy. */
  readonly to: string;
  readonly toConfig: string;
  readonly exclude: readonly string[];
  readonly overwrite?: boolean;
  readonly dryRun?: boolean;
  readonly verify?: boolean;
  readonly output: OutputFormat;
}

const COLUMNS: readonly Column<Finding>[] = [
  { heading: 'FINDING', cell: ({ kind }) => kind },
  { heading: 'PATH', cell: ({ path }) => path },
  { heading: 'DETAIL', cell: ({ detail }) => detail },
];

/** `milena migrate znodes`: copies a ZooKeeper tree into a shim and verifies the copy, or only plans or verifies. */
export async function migrateZnodes(options: MigrateZnodesOptions): Promise<void> {
  const from = splitChroot('--from', options.from);
  const to = splitChroot('--to', options.to);
  const invalid = options.exclude.find((path) => !isZnodePath(path));
  if (invalid !== undefined)
    throw new CommandFailure(2, `--exclude ${printable(invalid)}: must be a full znode path, such as /app/locks`);
  // If both sides are the same tree, the walk would find its own copies and never end.
  const isNested = to.path !== from.path && to.path.startsWith(from.path.replace(/\/?$/, '/'));
  const mode = options.verify === true ? 'verify' : options.dryRun === true ? 'plan' : 'copy';
  const report = await withZookeeper({ connect: from.servers, configFile: options.fromConfig }, (source) =>
    withZookeeper({ connect: to.servers, configFile: options.toConfig }, async (shim) => {
      const [root, inShim] = await Promise.all([source, shim].map((each) => each.request(callTo.exists(from.path))));
      if (root?.ok === true && root.value === undefined)
        throw new CommandFailure(3, `--from: ${printable(from.path)} does not exist at the source`);
      if (isNested && inShim?.ok === true && root?.ok === true && isSameStat(root.value, inShim.value))
        throw new CommandFailure(2, '--to is inside the tree of --from');
      await checkShim(shim, to.path);
      const excluded = new Set(options.exclude);
      const overwrites = options.overwrite === true;
      return runPasses({ source, shim, root: { from: from.path, to: to.path }, excluded, mode, overwrites });
    }),
  );
  await printReport(report, mode, options.output);
  if (report.totals.problems > 0)
    throw new CommandFailure(1, `problems found: ${report.totals.problems}; resolve them and run the command again`);
}

function isSameStat(left: object | undefined, right: object | undefined): boolean {
  return left !== undefined && right !== undefined && Object.values(left).join() === Object.values(right).join();
}

/** Separates the chroot, because the root of the copy may not exist yet, and findings name full paths. */
function splitChroot(flag: string, connect: string): { readonly servers: string; readonly path: string } {
  const address = parseConnectString(connect);
  if (!address.ok) throw new CommandFailure(2, `${flag}: ${address.error.message}`);
  return { servers: connect.replace(/\/.*/s, ''), path: address.value.chroot || '/' };
}

/** Runs the requested pass. A copy without problems is followed by a pass that verifies it. */
async function runPasses(options: TreePassOptions): Promise<PassReport> {
  const first = await new TreePass(options).run();
  if (options.mode !== 'copy' || first.totals.problems > 0) return first;
  const verified = await new TreePass({ ...options, mode: 'verify' }).run();
  if (verified.sourceDigest !== first.sourceDigest)
    verified.add('changed', options.root.from, 'the source changed during the copy; stop its clients');
  const { created, overwritten, identical } = first.totals;
  Object.assign(verified.totals, { created, overwritten, identical });
  return verified;
}

async function printReport(report: PassReport, mode: TreePassOptions['mode'], format: OutputFormat): Promise<void> {
  const { totals, findings, findingCounts } = report;
  const summary = { dryRun: mode === 'plan', verified: mode !== 'plan' && totals.problems === 0, ...totals };
  if (format === 'table') {
    if (findings.length > 0) await printRows(format, findings, COLUMNS);
    if (findings.length > 0) process.stdout.write('\n');
    await printObject(format, { ...summary, ...findingCounts });
  } else {
    process.stdout.write(await dataText(format, { ...summary, findingCounts, findings }));
  }
  if (mode !== 'verify') process.stderr.write(`${NOT_PRESERVED}\n`);
}
