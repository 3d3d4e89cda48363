import { withPackage } from '../harness/package/install.ts';
import { nodeSerializersDirectory } from '../harness/prerequisites.ts';
import { expect, run as runCommand } from '../harness/process.ts';

export const title =
  "unmodified serializers use milena-kafka's schema registry, and their cached ids survive its resets";
export const needs = ['nodeSerializers'];
export const tier = 'affected';
export const timeoutMs = 120_000;
export const covers = ['tools/package/', 'tools/conformance/harness/package/'];

export const run = () =>
  withPackage(async ({ project: cwd }) => {
    const options = { cwd, env: { SERIALIZERS: nodeSerializersDirectory() }, anyExit: true };
    const { code, stdout, stderr } = await runCommand(process.execPath, ['serializers.test.mjs'], options);
    expect(code === 0, `exit ${code}\n${stdout}\n${stderr}`);
  });
