// The ledger accepts a correct registry, and reports each defect that it exists for.
import { SchemaLedger, type Instance } from './schema-ledger.ts';

interface Stored {
  subject: string;
  version: number;
  id: number;
  schema: string;
}

/** A registry in memory, with one defect or none. */
function fakeRegistry(defect: string | undefined): Instance {
  const stored: Stored[] = [];
  let highestId = 0;
  const parse = ({ schema }: { schema: string }): { name: string; aliases?: string[] } => JSON.parse(schema);
  function respond(method: string, path: string, json?: { schema: string }) {
    const [, kind, subject, last, version] = path.split('?')[0]!.split('/');
    const versions = stored.filter((each) => each.subject === subject);
    if (kind === 'schemas') return stored.find(({ id }) => id === Number(last) && !(defect === 'loss' && id === 2));
    if (subject === undefined) return stored.map((each) => each.subject);
    if (method === 'GET' && version !== 'latest') return versions[Number(version) - 1];
    if (method === 'GET') return versions.at(defect === 'stale' ? 0 : -1);
    if (method === 'DELETE' && path.includes('permanent') && defect !== 'undelete')
      stored.splice(stored.indexOf(versions[0]!), 1);
    if (method === 'DELETE') return [1];
    const isCompatible = versions.length === 0 || parse(json!).aliases?.[0] === parse(versions.at(-1)!).name;
    if (!isCompatible && defect !== 'race') return 409;
    highestId = 1 + (defect === 'reuse' ? (stored.at(-1)?.id ?? 0) : highestId);
    stored.push({ subject, version: versions.length + 1, id: highestId, schema: json!.schema });
    return { id: highestId };
  }
  return async (method, path, json) => {
    const body = respond(method, path, json) ?? 404;
    return { status: typeof body === 'number' ? body : 200, body };
  };
}

it.each([
  [undefined, undefined],
  ['loss', 'id 2 was issued for S2, and is missing'],
  ['reuse', 'id 4 was issued for S4 and for S5'],
  ['undelete', 'the deleted subject app.S4-value is back'],
  ['stale', 'the latest version is 1, although version 2 was acknowledged'],
  ['race', 'S6 and S7 were both accepted after version 0'],
])('with the defect %s reports %s', async (defect, violation) => {
  const violations: string[] = [];
  const ledger = new SchemaLedger((message) => violations.push(message));
  const registry = fakeRegistry(defect);
  for (let round = 0; round < 5; round += 1) await ledger.addSubject(registry, registry);
  for (let round = 0; round < 3; round += 1) await Promise.all([1, 2].map(() => ledger.addVersion(registry)));
  await ledger.verify(registry);
  expect(violations[0]).toBe(violation);
});
