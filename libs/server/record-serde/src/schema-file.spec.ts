import { resolveSchemaFile } from './schema-file';

function importsOf(files: Record<string, string>): unknown {
  const all = Object.entries(files).map(([path, text]) => ({ path, text }));
  const resolved = resolveSchemaFile(all[0]!, (wanted) => all.find(({ path }) => path === wanted));
  return resolved.ok ? resolved.value.imports.map(({ name }) => name) : resolved.error.message;
}

it('lists each Protobuf import once, after its own imports, and ends at a cycle', () => {
  const files = {
    'a.proto': 'import "b.proto"; import public "c.proto"; import "google/protobuf/any.proto";',
    'b.proto': "import 'c.proto';",
    'c.proto': 'import "b.proto"; import "a.proto";',
  };
  expect(importsOf(files)).toEqual(['c.proto', 'b.proto']);
});

it('finds the Avro types that a schema uses but does not define', () => {
  const fields = [
    { name: 'a', type: ['null', { type: 'array', items: 'Address' }] },
    { name: 'b', type: { type: 'enum', name: 'Status', symbols: ['X'] } },
    { name: 'c', type: 'Status' },
    { name: 'd', type: 'other.Money' },
  ];
  const order = JSON.stringify({ type: 'record', name: 'Order', namespace: 'acme', fields });
  const files = { 'order.avsc': order, 'Address.avsc': '{}', 'Status.avsc': '{}', 'other.Money.avsc': '{}' };
  expect(importsOf(files)).toEqual(['acme.Address', 'other.Money']);
});

it('looks up no Avro name that a long namespace inflates', () => {
  const fields = Array.from({ length: 200 }, (_, index) => `T${index}`);
  const inNamespace = (namespace: string) =>
    importsOf({ 'a.avsc': JSON.stringify({ type: 'record', name: 'R', namespace, fields }) });
  expect(inNamespace('n')).toMatch(/at most 100 files/);
  expect(inNamespace('n'.repeat(20_000))).toEqual([]);
});

it('follows the $refs of a JSON Schema to files', () => {
  expect(importsOf({ 'a.json': '[{"$ref": "b.json#/x"}, {"$ref": "#/y"}]', 'b.json': '{}' })).toEqual(['b.json']);
});

it('looks up a bounded number of names, also if none is found', () => {
  const text = Array.from({ length: 1_000 }, (_, index) => `import "${index}.proto";`).join('');
  let lookups = 0;
  expect(resolveSchemaFile({ path: 'a.proto', text }, () => void (lookups += 1)).ok).toBe(false);
  expect(lookups).toBe(101);
});

it('rejects an unknown extension, and a chain of too many files', () => {
  expect(importsOf({ 'a.txt': '' })).toMatch(/ends in \.avsc/);
  const chain = Array.from({ length: 200 }, (_, index) => [`${index}.proto`, `import "${index + 1}.proto";`] as const);
  expect(importsOf(Object.fromEntries(chain))).toMatch(/at most 100 files/);
});
