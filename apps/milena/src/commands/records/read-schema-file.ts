import { readFileSync, statSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { CommandFailure } from '@milena/cli-runtime';
import type { ResolvedSchema } from '@milena/model';
import { decodeText } from '@milena/model/text';
import type { SchemaEngine } from '@milena/platform';
import { resolveSchemaFile, type SchemaFile } from '@milena/record-serde';

/** Reads and checks the schema of `--key-schema` or `--value-schema`, with its imports. Throws a CommandFailure. */
export async function readSchemaFile(engine: SchemaEngine, path: string): Promise<ResolvedSchema> {
  const schema = resolveSchemaFile(read(resolve(path)), findImport);
  const parsed = schema.ok ? await engine.parse(schema.value) : schema;
  if (schema.ok && parsed.ok) return schema.value;
  throw new CommandFailure(2, `schema file ${path}: ${parsed.ok ? '' : parsed.error.message}`);
}

/** Protobuf's imports are relative to the root of a source tree, which is one of the importing file's ancestors. */
function findImport(path: string, importer: SchemaFile): SchemaFile | undefined {
  const candidates = [];
  for (let directory = importer.path; directory !== dirname(directory); directory = dirname(directory))
    candidates.push(resolve(dirname(directory), path));
  const found = [...candidates, resolve(dirname(importer.path), basename(path))].find(isFile);
  return found === undefined ? undefined : read(found);
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

function read(path: string): SchemaFile {
  try {
    return { path, text: decodeText(readFileSync(path), path) };
  } catch (error) {
    throw new CommandFailure(2, `failed to read the schema file: ${(error as Error).message}`);
  }
}
