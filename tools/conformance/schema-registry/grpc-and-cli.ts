import { deepStrictEqual } from 'node:assert';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ProcessRole } from '@milena/model';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { adminCallers, runGrpcurl, type AdminError } from '../harness/clients/admin-callers.ts';
import type { CliOutputs } from '../harness/clients/cli-outputs.ts';
import { milena, runMilena, type Cluster } from '../harness/cluster.ts';
import { grpcurl } from '../harness/prerequisites.ts';
import { expect, run as runTool, until } from '../harness/process.ts';
import { registryCalls } from '../harness/schema-registry.ts';
import { clientCredentials } from '../harness/secured/client-security.ts';
import { orderSchema } from '../harness/seed-schemas.ts';

interface Context {
  cluster: Cluster;
  /** The gRPC addresses of the gateway and of the first registry. */
  gateway: string;
  registry: string;
  schema: (words: string, pattern?: RegExp, options?: { code?: number; at?: string }) => Promise<string>;
  note: Note;
}

export const title =
  'milena schema and grpcurl manage subjects through a gateway and at a registry, as their caller, also while an instance is paused';
export const needs = ['grpcurl'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 300_000;
export const covers = ['proto/milena/admin/v1/schema.proto'];

const ID = { name: 'id', type: 'long' };
const FILES = {
  'v1.avsc': orderSchema(ID),
  'v2.avsc': orderSchema(ID, { name: 'note', type: 'string', default: '' }),
  'breaking.avsc': orderSchema(ID, { name: 'customer', type: 'string' }),
  'large.avsc': orderSchema({ ...ID, doc: 'x'.repeat(200_000) }),
  'currency.proto': 'syntax = "proto3"; package shop; enum Currency { EUR = 0; }',
  'money.proto':
    'syntax = "proto3"; package shop; import "shop/currency.proto"; message Money { Currency currency = 1; }',
  'invoice.proto': 'syntax = "proto3"; package shop; import "shop/money.proto"; message Invoice { Money total = 1; }',
};

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, brokers: 1, gateways: 1, registries: 2 });
  try {
    for (const [name, text] of Object.entries(FILES)) writeFileSync(join(cluster.data, name), text);
    const gateway = cluster.listener('gateway', cluster.ids('gateway')[0]!, 'GRPC');
    const registry = cluster.listener('registry', cluster.ids('registry')[0]!, 'GRPC');
    /** Runs `milena schema`, and expects its exit code and a pattern in its output. Returns its standard output. */
    const schema = async (words: string, pattern = /^/, { code = 0, at = gateway } = {}) => {
      const args = [milena, 'schema', ...words.split(' '), '--admin-server', at];
      const result = await runTool(process.execPath, args, { anyExit: true, cwd: cluster.data });
      const output = result.stdout + result.stderr;
      expect(
        result.code === code && pattern.test(output),
        `milena schema ${words}: exit ${result.code}\n${output.slice(0, 2_000)}`,
      );
      return result.stdout;
    };
    const context = { cluster, gateway, registry, schema, note };
    const steps = [
      evolve,
      reference,
      importSchema,
      callDirectly,
      ...(clientCredentials() ? [authorize] : []),
      pauseAndKillRegistries,
    ];
    for (const step of steps) await step(context);
  } finally {
    await cluster.stop();
  }
}

async function evolve({ cluster, schema }: Context) {
  await schema('register orders-value v1.avsc', /^Registered version 1 of subject orders-value, with id 1\./);
  await schema('check orders-value breaking.avsc', /incompatible at level BACKWARD:\n- .*customer/, { code: 1 });
  await schema('register orders-value v2.avsc --dry-run', /would become version 2/);
  await schema('find orders-value v2.avsc', /RESOURCE_NOT_FOUND/, { code: 3 });
  await schema('register orders-value v2.avsc', /^Registered version 2/);
  await schema('diff orders-value', /^\+ +"name": "note",$/m);
  deepStrictEqual(JSON.parse(await schema('get --id 1')), JSON.parse(FILES['v1.avsc']));
  await schema('compatibility orders-value --set FULL', /^FULL\n/);
  deepStrictEqual((await registryCalls(cluster)('GET', '/config/orders-value')).body, { compatibilityLevel: 'FULL' });
  await schema('delete orders-value 1', /soft-deleted/);
  await schema(
    'describe orders-value --deleted',
    /^Compatibility: FULL\nMode: READWRITE \(global\)\n[^]* 2 .*false\n.* 1 .*true\n/,
  );
}

async function reference({ gateway, schema }: Context) {
  const files = ['currency', 'money'].map((name) => `--reference-file shop/${name}.proto=${name}.proto`).join(' ');
  await schema(`register invoices-value invoice.proto ${files}`);
  const call = adminCallers.grpcurl({ grpc: gateway });
  const found = await call('SchemaService/GetSubjectVersion', {
    name: 'subjects/invoices-value',
    includeImports: true,
  });
  deepStrictEqual(found.schema!.references, [
    { name: 'shop/money.proto', subject: 'subjects/shop/money.proto', version: 1 },
  ]);
  deepStrictEqual(
    found.imports!.map(({ name }) => name),
    ['shop/currency.proto', 'shop/money.proto'],
  );
  await schema('referrers shop/money.proto', /^invoices-value +1 /m);
  await schema('delete subjects/shop/money.proto', /POLICY_VIOLATION/, { code: 1 });
}

async function importSchema({ schema }: Context) {
  await schema('mode old --set IMPORT', /^IMPORT\n/);
  await schema(
    'register old breaking.avsc --import-id 700 --import-version 3',
    /version 3 of subject old, with id 700/,
  );
  const listed: CliOutputs['schema list'] = JSON.parse(await schema('list --filter type=AVRO -o json'));
  deepStrictEqual(
    listed.map(({ name, latest }) => `${name} ${latest!.schemaId}`),
    ['subjects/old 700', 'subjects/orders-value 2'],
  );
}

async function callDirectly({ registry, schema }: Context) {
  const { stdout } = await runGrpcurl(registry, 'describe', 'milena.admin.v1.SchemaService');
  expect(stdout.includes('// Lists the subjects'), `reflection at the registry returns: ${stdout}`);
  const direct = adminCallers.grpcurl({ grpc: registry });
  const { code, details } = await direct('SchemaService/GetSubjectVersion', { name: 'orders-value' }).then(
    () => ({ code: 'OK', details: 'no error' }),
    (error: AdminError) => error,
  );
  expect(
    code === 'INVALID_ARGUMENT' && details.includes('must be subjects/<subject>'),
    `an invalid name gives ${details}`,
  );
  await schema('register large large.avsc', /too large.*--admin-server/, { code: 1 });
  await schema('register large large.avsc', /^Registered/, { at: registry });
  expect((await schema('get large')).length > 200_000, 'the gateway does not return the large schema');
}

async function authorize({ cluster, gateway, registry, schema }: Context) {
  const file = (name: string) => join(cluster.data, 'security', name);
  const asAdmin = ['--admin-server', gateway, '--command-config', file('admin.properties')];
  await runMilena(['acl', 'deny', 'app', 'ALL', 'subject', 'old', ...asAdmin]);
  for (const at of [gateway, registry]) {
    await until(
      'the ACL to hide the subject',
      30_000,
      async () => !(await schema('list', /orders-value/, { at })).includes('old'),
    );
    await schema('get old', /User:app is not authorized .* READ on subject 'old'/, { code: 1, at });
  }

  // Neither a user nor another service may claim a principal.
  const claim = JSON.stringify({ principal: 'User:admin', remoteAddress: '127.0.0.1:1', method: 'ListSubjects' });
  const request = ['-d', claim, registry, 'milena.registry.v1.RegistryService/Forward'];
  const withCertificate = (role: ProcessRole) => {
    const keystore = /^ssl\.keystore\.location=(.+)$/m.exec(
      readFileSync(cluster.configFile(role, cluster.ids(role)[0]!), 'utf8'),
    )?.[1];
    return runTool(grpcurl(), ['-cacert', file('ca.crt'), '-cert', `${keystore}`, '-key', `${keystore}`, ...request], {
      anyExit: true,
    });
  };
  for (const { stderr } of [await runGrpcurl(...request), await withCertificate('broker')])
    expect(stderr.includes('PermissionDenied'), `a claimed principal is not denied: ${stderr}`);
  const ofGateway = await withCertificate('gateway');
  expect(ofGateway.code === 0, `the gateway's certificate is denied: ${ofGateway.stderr}`);

  const audited = readdirSync(file('')).filter((name) => /^registry.*\.audit$/.test(name));
  const lines = audited.flatMap((name) => readFileSync(file(name), 'utf8').split('\n'));
  expect(
    lines.some((line) => ['"User:app"', 'RegisterSchema', 'orders-value'].every((part) => line.includes(part))),
    `the audit logs ${audited} do not name the gateway's caller`,
  );
}

async function pauseAndKillRegistries({ cluster, gateway, schema, note }: Context) {
  const call = adminCallers.grpcurl({ grpc: gateway });
  // The second round pauses the instance to which the gateway has failed over.
  for (const id of cluster.ids('registry')) {
    cluster.signal('registry', id, 'SIGSTOP');
    try {
      const startedMs = Date.now();
      await call('SchemaService/RegisterSchema', { name: `subjects/paused-${id}`, schema: { text: '"string"' } });
      note(`a registration while registry ${id} is paused took ${Date.now() - startedMs} ms`);
    } finally {
      cluster.signal('registry', id, 'SIGCONT');
    }
  }
  for (const id of cluster.ids('registry')) await cluster.kill9('registry', id);
  await schema('get orders-value', /no schema registry runs in this cluster/, { code: 1 });
}
