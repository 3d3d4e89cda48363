import { match } from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  startDocumentedCluster,
  withWorkDirectory,
  writeLinkProperties,
  type DocumentedCluster,
} from '../harness/mirror/documented-cluster.ts';
import { pageRunner } from '../harness/page-commands.ts';
import { expect, until } from '../harness/process.ts';

interface Setup {
  primary: DocumentedCluster;
  standby: DocumentedCluster;
  step: ReturnType<typeof pageRunner>['step'];
  directory: string;
}

export const title =
  'the commands of docs/operate/standby-cluster.md fail over between two secured clusters, save the lost records, and fail back';
export const needs = [];
export const tier = 'affected';
export const timeoutMs = 360_000;
export const covers = ['docs/operate/standby-cluster.md'];

const PAGE = 'operate/standby-cluster.md';
const PASSWORD = 'the-password-of-the-link';
/** The cutover offset in the page's example. */
const CUTOVER = 1_200;

/** Expects the group `billing` to read exactly these `offset=value` pairs next. */
async function expectNext(side: DocumentedCluster, records: string[]) {
  const args = ['consume', 'orders', '--group', 'billing', '--count', `${records.length}`, '-f', '%o=%v '];
  const read = await side.asApplication(args);
  expect(read.trim() === records.join(' '), `the group read ${read} instead of ${records}`);
}

async function setUp({ primary, standby, step }: Setup) {
  await primary.json('topic', 'create', 'orders', '--partitions', '1');
  await primary.json('acl', 'allow', 'billing', 'READ,WRITE', 'topic', 'orders');
  await primary.json('acl', 'allow', 'billing', 'READ', 'group', 'billing');
  await primary.createApplicationUser();
  await step(/acl allow/);
  await primary.asApplication(['produce', 'orders'], 'old\n'.repeat(CUTOVER));
  await primary.asApplication(['consume', 'orders', '--group', 'billing', '--count', `${CUTOVER - 1}`]);
  await step(/mirror create from-primary/);
  await step(/user set billing/);
  await standby.untilMirrored('from-primary', 'orders', CUTOVER);
  await standby.untilCommitted('billing', CUTOVER - 1);
  await step(/mirror verify/);
}

async function switchToStandby({ primary, standby, step, directory }: Setup) {
  // The pause stands for the lag that a standby has when its primary is lost.
  await standby.json('mirror', 'pause', 'from-primary');
  await primary.asApplication(['produce', 'orders'], 'lost-1\nlost-2\n');
  // All nodes of a cluster with one broker are one process.
  await primary.cluster.kill9('broker', 1);
  match(await step(/mirror failover/), /orders/);
  await step(/cutover\.txt/);
  match(readFileSync(join(directory, 'cutover.txt'), 'utf8'), new RegExp(`orders +0 .* ${CUTOVER}\\b`));
  match(await step(/find-hanging/), new RegExp(`orders +0 +${CUTOVER - 1} +${CUTOVER} `));
  await standby.asApplication(['produce', 'orders'], 'new-1\nnew-2\n');
  await expectNext(standby, ['1199=old', '1200=new-1']);
}

async function failBack({ primary, step, directory }: Setup) {
  primary.cluster.restart('broker', 1);
  const readFirst = () => primary.asApplication(['consume', 'orders', '--count', '1']).catch(() => false);
  await until('the former primary to serve its records', 60_000, readFirst);
  await step(/milena consume/);
  const lost = readFileSync(join(directory, 'lost-orders-0.ndjson'), 'utf8');
  const values = lost
    .trimEnd()
    .split('\n')
    .map((line): { value: string } => JSON.parse(line))
    .map(({ value }) => value);
  expect(values.join() === 'lost-1,lost-2', `the saved records are ${lost}`);
  await step(/mirror delete/);
  await step(/mirror create from-standby/);
  await step(/mirror promote/);
  await primary.asApplication(['produce', 'orders'], 'back\n');
  await expectNext(primary, ['1201=new-2', '1202=back']);
}

export function run() {
  return withWorkDirectory(async (directory, atEnd) => {
    const primary = await startDocumentedCluster('primary', directory);
    atEnd(() => primary.cluster.stop());
    const standby = await startDocumentedCluster('standby', directory);
    atEnd(() => standby.cluster.stop());
    writeFileSync(join(directory, 'mirror.password'), PASSWORD);
    for (const name of ['primary', 'standby'])
      writeLinkProperties(PAGE, join(directory, `${name}.properties`), { PASSWORD, primary: name });
    const values = { 'primary-1:9092': primary.cluster.bootstrap, 'standby-1:9092': standby.cluster.bootstrap };
    const { step, expectAllRun } = pageRunner(PAGE, { values, cwd: directory, env: standby.env });
    for (const stage of [setUp, switchToStandby, failBack]) await stage({ primary, standby, step, directory });
    expectAllRun();
  });
}
