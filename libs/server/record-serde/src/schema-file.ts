import { failure, success, type ResolvedSchema, type Result, type SchemaImport, type SchemaType } from '@milena/model';

const FILES_MAX = 100;
const TYPES: Readonly<Record<string, SchemaType>> = { avsc: 'AVRO', proto: 'PROTOBUF', json: 'JSON' };
const AVRO_PRIMITIVE = /^(?:null|boolean|int|long|float|double|bytes|string)$/;
const AVRO_DEPTH_MAX = 200;
/** A longer full name is not looked up. Every name repeats its namespace, and this code runs on the event loop. */
const AVRO_NAME_LENGTH_MAX = 500;

/** A `.avsc`, `.proto` or `.json` file. */
export interface SchemaFile {
  readonly path: string;
  readonly text: string;
}

/** A name that a schema uses, and the relative paths of the files that may define it. */
interface Dependency {
  readonly name: string;
  readonly paths: readonly string[];
}

const DEPENDENCIES: Readonly<Record<SchemaType, (text: string) => readonly Dependency[]>> = {
  PROTOBUF: (text) => matches(text, /\bimport\s+(?:(?:public|weak)\s+)?["']([^"'\n]{1,500})["']/g),
  JSON: (text) => matches(text, /"\$ref"\s*:\s*"([^"#]{1,500})["#]/g),
  AVRO: avroDependencies,
};

/**
 * Collects the files that a schema file needs: Protobuf's imports, the files of JSON Schema's `$ref`s, and for an Avro
 * type `com.acme.Address` the file `com.acme.Address.avsc`, `Address.avsc` or `address.avsc`. `find` returns the file
 * at a path that is relative to the importing file, or undefined. A missing file is left to the parser, which knows the
 * built-in ones. Fails with INVALID_REQUEST for an unknown file extension, or too many files.
 */
export function resolveSchemaFile(
  main: SchemaFile,
  find: (path: string, importer: SchemaFile) => SchemaFile | undefined,
): Result<ResolvedSchema> {
  const type = TYPES[/\.(avsc|proto|json)$/.exec(main.path.toLowerCase())?.[1] ?? ''];
  if (type === undefined) return failure('INVALID_REQUEST', 'the name of a schema file ends in .avsc, .proto or .json');
  const imports: SchemaImport[] = [];
  const seen = new Set<string>();
  const visited = new Set<string>();
  const visit = (importer: SchemaFile): void => {
    visited.add(importer.path);
    for (const { name, paths } of DEPENDENCIES[type](importer.text)) {
      if (seen.has(name) || seen.size > FILES_MAX) continue;
      seen.add(name);
      const [file] = paths.flatMap((path) => find(path, importer) ?? []);
      if (file === undefined || file.path === main.path) continue;
      if (!visited.has(file.path)) visit(file);
      imports.push({ name, text: file.text });
    }
  };
  visit(main);
  if (seen.size > FILES_MAX) return failure('INVALID_REQUEST', `a schema may import at most ${FILES_MAX} files`);
  return success({ type, text: main.text, imports });
}

function matches(text: string, pattern: RegExp): Dependency[] {
  return [...text.matchAll(pattern)].map(([, name = '']) => ({ name, paths: [name] }));
}

/** Lists the named types that an Avro schema uses before it defines them, until they are too many. */
function avroDependencies(text: string): Dependency[] {
  const defined = new Set<string>();
  const used = new Set<string>();
  const fullName = (name: string, space: string) => (name.includes('.') || space === '' ? name : `${space}.${name}`);
  const walk = (node: unknown, outerSpace: string, depth: number): void => {
    if (used.size > FILES_MAX) return;
    if (typeof node === 'string' && !AVRO_PRIMITIVE.test(node)) {
      const full = fullName(node, outerSpace);
      if (full.length <= AVRO_NAME_LENGTH_MAX && !defined.has(full)) used.add(full);
    }
    if (typeof node !== 'object' || node === null || depth > AVRO_DEPTH_MAX) return;
    if (Array.isArray(node)) return node.forEach((each) => walk(each, outerSpace, depth + 1));
    const { type, name, namespace, fields, items, values } = node as Record<string, unknown>;
    if (type === 'array' || type === 'map') return walk(items ?? values, outerSpace, depth + 1);
    if (typeof type !== 'string' || !/^(?:record|error|enum|fixed)$/.test(type) || typeof name !== 'string')
      return walk(type, outerSpace, depth + 1);
    const full = fullName(name, typeof namespace === 'string' ? namespace : outerSpace);
    if (full.length > AVRO_NAME_LENGTH_MAX) return;
    defined.add(full);
    walk(fields, full.slice(0, Math.max(0, full.lastIndexOf('.'))), depth + 1);
  };
  try {
    walk(JSON.parse(text), '', 0);
  } catch {
    // The parser reports the syntax error, with its position.
  }
  return [...used].map((name) => {
    const simpleName = name.slice(name.lastIndexOf('.') + 1);
    return { name, paths: [name, simpleName, simpleName.toLowerCase()].map((each) => `${each}.avsc`) };
  });
}
