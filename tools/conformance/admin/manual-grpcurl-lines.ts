// ADMIN_API_SECTION=TopicService,AclService runs only those sections of the page.
import { createExamples, startExampleCluster } from '../harness/admin-api-page/example-cluster.ts';
import { pagePath, readPage } from '../harness/admin-api-page/read-page.ts';
import { runSection } from '../harness/admin-api-page/run-section.ts';
import type { Note } from '../harness/case-context.ts';
import { adminPackage, runGrpcurl } from '../harness/clients/admin-callers.ts';
import { expect } from '../harness/process.ts';

export const title = 'the admin API page has a grpcurl command for every method, and each of its commands succeeds';
export const needs = ['kcat', 'grpcurl'];
export const tier = 'affected';
export const timeoutMs = 600_000;
export const covers = ['docs/operate/admin-api.md', 'proto/milena/admin/', 'tools/conformance/harness/admin-api-page/'];

/** Returns every method of the admin API that reflection lists, as `Service/Method`. */
async function reflectedMethods(address: string) {
  const list = async (...service: string[]) => {
    const { code, stdout, stderr } = await runGrpcurl(address, 'list', ...service);
    expect(code === 0, `grpcurl list ${service}: ${stderr}`);
    return stdout.split('\n').filter((name) => name.startsWith(`${adminPackage}.`));
  };
  const methods = [];
  for (const service of await list()) methods.push(...(await list(service)));
  expect(methods.length > 0, 'reflection lists no admin method');
  return methods.map((method) => method.slice(adminPackage.length + 1).replace('.', '/'));
}

export async function run(note: Note) {
  const only = process.env.ADMIN_API_SECTION?.split(',');
  const isSelected = (name: string) => only?.includes(name) ?? true;
  const sections = readPage().filter((section) => isSelected(section.title));
  expect(sections.length > 0, `${pagePath} has no commands in the sections ${only}`);
  const cluster = await startExampleCluster();
  try {
    await createExamples(cluster);
    const problems: string[] = [];
    for (const section of sections)
      await runSection(cluster, section).catch((error: Error) => problems.push(`${section.title}: ${error.message}`));
    const commands = sections.flatMap((section) => section.commands);
    const reflected = await reflectedMethods(cluster.listener('gateway', cluster.ids('gateway')[0]!, 'GRPC'));
    const methods = reflected.filter((method) => isSelected(method.split('/')[0]!));
    const missing = methods.filter((method) => !commands.some((command) => command.method === method));
    if (missing.length > 0) problems.push(`no grpcurl command for ${missing.join(', ')}`);
    expect(problems.length === 0, `${pagePath}:\n${problems.join('\n\n')}`);
    note(`${commands.length} commands for ${methods.length} methods`);
  } finally {
    await cluster.stop();
  }
}
