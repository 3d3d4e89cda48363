import type { Note } from '../harness/case-context.ts';
import { root } from '../harness/cluster.ts';
import { capture, run as runCommand } from '../harness/process.ts';
import { BUCKET } from '../harness/tiered-storage/seaweedfs.ts';
import { startS3Store } from '../harness/tiered-storage/test-store.ts';

export const title = "Milena's S3 store satisfies the ObjectStore contract against SeaweedFS";
export const needs = ['seaweedfs'];
export const tier = 'affected';
export const timeoutMs = 120_000;

export async function run(note: Note) {
  const store = await startS3Store();
  try {
    const jest = ['node_modules/jest/bin/jest.js', '--runInBand', 'libs/adapter/object-store/test/s3-contract'];
    const env = { TEST_S3_ENDPOINT: store.endpoint, TEST_S3_BUCKET: BUCKET };
    const { stderr } = await runCommand(process.execPath, jest, { cwd: root, env, timeoutMs });
    note(capture(/Tests: +(\d+ passed)/, stderr));
  } finally {
    await store.stop();
  }
}
