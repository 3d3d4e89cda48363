import { idIn, keyValues, printable, type GatewayOptions } from '@milena/cli-runtime';
import { printMessage, printMessages } from '@milena/cli-runtime/gateway';
import { SchemaService, SubjectVersionSchema, type RegisterSchemaResponse } from '@milena/proto/admin/schema';
import { printWarnings } from '../print-warnings';
import { readText } from '../read-text';
import { mentions, readSchema, type Reference, type SchemaFileOptions } from './schema-file';
import { VERSION_COLUMNS } from './schema-output';
import { withRegistry } from './with-registry';

interface RegisterOptions extends SchemaFileOptions {
  /** Each is `name=file`. */
  readonly referenceFile: readonly string[];
  readonly normalize?: boolean;
  readonly importId?: number;
  readonly importVersion?: number;
  readonly dryRun?: boolean;
}

/** `milena schema register`. */
export async function registerSchema(subject: string, file: string, options: RegisterOptions): Promise<void> {
  const { normalize = false, dryRun = false, importId, importVersion, output } = options;
  const { type, text, references: given } = await readSchema(file, options);
  const files = await Promise.all(
    keyValues(options.referenceFile, '--reference-file').map(async ({ name, value }) => ({
      name,
      text: await readText(value),
    })),
  );
  const response = await withRegistry(options, async (registry) => {
    const known: Reference[] = [...given];
    const indirect = new Set<Reference>();
    for (const referenced of files) {
      const references = known.filter((each) => mentions(referenced.text, each, type));
      for (const each of references) indirect.add(each);
      // Confluent's serializers also use the name of a reference as its subject.
      const name = `subjects/${referenced.name}`;
      const registered = await registry.registerSchema({
        name,
        schema: { type, text: referenced.text, references },
        normalize,
      });
      if (output === 'table') process.stdout.write(outcomeText(registered, false));
      printWarnings(registered.warnings);
      known.push({ name: referenced.name, subject: name, version: registered.version?.version ?? 1 });
    }
    // References are part of a schema's identity, and serializers list only the direct ones.
    const references = known.filter((each) => !indirect.has(each) || mentions(text, each, type));
    return registry.registerSchema({
      name: `subjects/${subject}`,
      schema: { type, text, references },
      normalize,
      ...(importId && { schemaId: importId }),
      ...(importVersion && { version: importVersion }),
      validateOnly: dryRun,
    });
  });
  if (output === 'table') process.stdout.write(outcomeText(response, dryRun));
  else await printMessage(output, SchemaService.method.registerSchema.output, response);
  printWarnings(response.warnings);
}

function outcomeText({ version, created }: RegisterSchemaResponse, isDryRun: boolean): string {
  const place = `version ${version?.version} of subject ${printable(idIn('subjects', version?.subject ?? ''))}`;
  if (!created) return `The schema is already registered as ${place}, with id ${version?.schemaId}.\n`;
  return isDryRun
    ? `The schema would become ${place}; nothing was changed.\n`
    : `Registered ${place}, with id ${version?.schemaId}.\n`;
}

/** `milena schema delete`. */
export async function deleteSubject(
  subject: string,
  version: number | undefined,
  { permanent = false, dryRun = false, ...options }: GatewayOptions & { permanent?: boolean; dryRun?: boolean },
): Promise<void> {
  const request = { name: `subjects/${subject}`, ...(version && { version }), permanent, validateOnly: dryRun };
  const { versions } = await withRegistry(options, (registry) => registry.deleteSubject(request));
  await printMessages(options.output, SubjectVersionSchema, versions, VERSION_COLUMNS);
  if (dryRun) process.stderr.write('Dry run: nothing was deleted.\n');
  else if (!permanent) process.stderr.write('These versions are soft-deleted. Their records can still be decoded.\n');
}
