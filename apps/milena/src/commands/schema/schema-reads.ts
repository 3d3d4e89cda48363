import { CommandFailure, dataText, idIn, printable, tableText, type GatewayOptions } from '@milena/cli-runtime';
import { allPages, messageJson, printMessage, printMessages } from '@milena/cli-runtime/gateway';
import { indentJson } from '@milena/model/json-tokens';
import {
  CompatibilityLevel,
  SchemaService,
  SchemaType,
  SubjectConfigSchema,
  SubjectMode,
  SubjectSchema,
  SubjectVersionSchema,
  type GetSchemaResponse,
  type GetSubjectVersionResponse,
  type Subject,
  type SubjectVersion,
} from '@milena/proto/admin/schema';
import type { ListOptions } from '../list-options';
import { listRows } from '../list-rows';
import { printWarnings } from '../print-warnings';
import { readSchema, type SchemaFileOptions } from './schema-file';
import { printSchemaText, VERSION_COLUMNS } from './schema-output';
import { levelText, modeText } from './subject-config';
import { withRegistry } from './with-registry';

interface DeletedOption {
  readonly deleted?: boolean;
}

const { method } = SchemaService;

/** `milena schema list`. */
export async function listSubjects({ deleted = false, ...options }: ListOptions & DeletedOption): Promise<void> {
  const subjects = await withRegistry(options, (registry) =>
    listRows(
      options,
      (page) => registry.listSubjects({ ...page, showDeleted: deleted }),
      (page) => page.subjects,
    ),
  );
  await printMessages(options.output, SubjectSchema, subjects, [
    { heading: 'SUBJECT', cell: ({ name }) => idIn('subjects', name) },
    { heading: 'TYPE', cell: ({ latest }) => latest && SchemaType[latest.type] },
    { heading: 'VERSIONS', cell: ({ versionCount }) => versionCount },
    { heading: 'LATEST', cell: ({ latest }) => latest?.version },
    { heading: 'ID', cell: ({ latest }) => latest?.schemaId },
    { heading: 'COMPATIBILITY', cell: ({ config }) => config && CompatibilityLevel[config.compatibilityLevel] },
    { heading: 'MODE', cell: ({ config }) => config && SubjectMode[config.mode] },
    ...(deleted ? [{ heading: 'DELETED', cell: ({ latest }: Subject) => `${latest?.deleted}` }] : []),
  ]);
}

/** `milena schema describe`. */
export async function describeSubject(subject: string, options: GatewayOptions & DeletedOption): Promise<void> {
  const name = `subjects/${subject}`;
  const { deleted = false, output } = options;
  const { config, versions } = await withRegistry(options, async (registry) => {
    const pages = await allPages((page) =>
      registry.listSubjectVersions({ ...page, parent: name, showDeleted: deleted }),
    );
    const response = await registry.getSubjectConfig({ name });
    return { config: response.config, versions: pages.flatMap((page) => page.versions) };
  });
  if (output !== 'table') {
    const data = {
      name,
      config: config && messageJson(SubjectConfigSchema, config),
      versions: versions.map((each) => messageJson(SubjectVersionSchema, each)),
    };
    return void process.stdout.write(await dataText(output, data));
  }
  if (config !== undefined) process.stdout.write(`Compatibility: ${levelText(config)}\nMode: ${modeText(config)}\n\n`);
  const isDeleted = { heading: 'DELETED', cell: (each: SubjectVersion) => `${each.deleted}` };
  process.stdout.write(tableText(versions, [...VERSION_COLUMNS, ...(deleted ? [isDeleted] : [])]));
}

/** `milena schema get`. */
export async function getSchema(
  subject: string | undefined,
  version: number | undefined,
  { id, deleted = false, ...options }: GatewayOptions & DeletedOption & { readonly id?: number },
): Promise<void> {
  if ((subject === undefined) === (id === undefined)) throw new CommandFailure(2, 'give either a subject or --id');
  const byVersion = { name: `subjects/${subject}`, ...(version && { version }), showDeleted: deleted };
  const response = await withRegistry<GetSchemaResponse | GetSubjectVersionResponse>(options, (registry) =>
    id === undefined ? registry.getSubjectVersion(byVersion) : registry.getSchema({ schemaId: id }),
  );
  if (options.output === 'table') printSchemaText(indentJson(response.schema?.text ?? ''));
  else if ('versions' in response) await printMessage(options.output, method.getSchema.output, response);
  else await printMessage(options.output, method.getSubjectVersion.output, response);
}

/** `milena schema referrers`. */
export async function listReferrers(
  subject: string,
  version: number | undefined,
  options: GatewayOptions,
): Promise<void> {
  const request = { parent: `subjects/${subject}`, ...(version && { version }) };
  const pages = await withRegistry(options, (registry) =>
    allPages((page) => registry.listReferrers({ ...request, ...page })),
  );
  await printMessages(
    options.output,
    SubjectVersionSchema,
    pages.flatMap(({ versions }) => versions),
    VERSION_COLUMNS,
  );
}

/** `milena schema check`. */
export async function checkSchema(
  subject: string,
  file: string,
  { against, ...options }: SchemaFileOptions & { readonly against?: number },
): Promise<void> {
  const schema = await readSchema(file, options);
  const request = { name: `subjects/${subject}`, schema, ...(against && { version: against }) };
  const response = await withRegistry(options, (registry) => registry.checkCompatibility(request));
  const { compatible = false, reasons, compatibilityLevel } = response;
  const verdict = `The schema is ${compatible ? 'compatible' : 'incompatible'} at level ${CompatibilityLevel[compatibilityLevel]}`;
  if (options.output !== 'table') await printMessage(options.output, method.checkCompatibility.output, response);
  else if (compatible) process.stdout.write(`${verdict}.\n`);
  else process.stdout.write(`${verdict}:\n${reasons.map((reason) => `- ${printable(reason)}\n`).join('')}`);
  printWarnings(response.warnings);
  if (!compatible) process.exitCode = 1;
}

/** `milena schema find`. */
export async function findSchema(
  subject: string,
  file: string,
  {
    normalize = false,
    deleted = false,
    ...options
  }: SchemaFileOptions & DeletedOption & { readonly normalize?: boolean },
): Promise<void> {
  const request = {
    name: `subjects/${subject}`,
    schema: await readSchema(file, options),
    normalize,
    showDeleted: deleted,
  };
  const response = await withRegistry(options, (registry) => registry.findSchema(request));
  if (options.output !== 'table') await printMessage(options.output, method.findSchema.output, response);
  else process.stdout.write(tableText(response.version ? [response.version] : [], VERSION_COLUMNS));
}
