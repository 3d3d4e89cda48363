// Generates docs/reference/admin-api.md from proto/milena/admin/v1.
import {
  ScalarType,
  type DescEnum,
  type DescField,
  type DescMessage,
  type DescMethod,
  type DescService,
} from '@bufbuild/protobuf';
import { MethodOptions_IdempotencyLevel } from '@bufbuild/protobuf/wkt';
import { join } from 'node:path';
import { format, resolveConfig } from 'prettier';
import { adminPackage, commentOf, loadAdminApi, type Element } from './admin-api-schema.ts';
import { root } from './load-source.ts';

export const adminApiPage = join(root, 'docs', 'reference', 'admin-api.md');

const introduction = `# Admin API reference

<!-- Written by \`npm run generate\` from proto/milena/admin/v1. Do not edit. -->

This page lists every service, method, message and enum of the package \`${adminPackage}\`. [Admin API](../operate/admin-api.md) has the conventions, and a \`grpcurl\` command for every method.

In JSON, a request may spell a field as on this page (\`page_size\`) or in camel case (\`pageSize\`); responses use camel case. An enum value is its full name as a string. A 64-bit integer is a string in responses, \`bytes\` are base64, a \`Timestamp\` is RFC 3339 (\`"2026-01-31T12:00:00Z"\`), and a \`Duration\` is seconds (\`"1.5s"\`).`;

/** Returns the text of the page. */
export async function renderAdminApiPage() {
  const { services, messages, enums } = await loadAdminApi();
  const methods = services.flatMap((service) => service.methods);
  const ofMethods = new Set(methods.flatMap(({ input, output }) => [input, output]));
  const inFields = new Set(messages.flatMap(({ fields }) => fields.map(({ message }) => message)));
  const shared = messages.filter((message) => !ofMethods.has(message) || inFields.has(message));
  const blocks = [
    introduction,
    table(
      ['service', 'description'],
      services.map((service) => [link(service), cell(service).replace(/\. .*/, '.')]),
    ),
    ...services.flatMap(serviceBlocks),
    '## Messages',
    ...shared.flatMap((message) => [`### ${shortName(message)}`, prose(message), fieldTable(message)]),
    '## Enums',
    ...enums.flatMap(enumBlocks),
  ];
  return format(blocks.join('\n\n'), { ...(await resolveConfig(adminApiPage)), parser: 'markdown' });
}

function serviceBlocks(service: DescService) {
  return [`## ${service.name}`, prose(service), ...service.methods.flatMap(methodBlocks)];
}

function methodBlocks(method: DescMethod) {
  const isRead = method.idempotency === MethodOptions_IdempotencyLevel.NO_SIDE_EFFECTS;
  const response = method.methodKind === 'server_streaming' ? 'Stream of responses' : 'Response';
  return [
    `### ${method.name}`,
    `\`${method.parent.typeName}/${method.name}\`${isRead ? ' has no side effects.' : ''}`,
    prose(method),
    `**Request** (\`${shortName(method.input)}\`). ${prose(method.input)}`,
    fieldTable(method.input),
    `**${response}** (\`${shortName(method.output)}\`). ${prose(method.output)}`,
    fieldTable(method.output),
  ];
}

function enumBlocks(type: DescEnum) {
  const rows = type.values.map((value) => [`\`${value.name}\``, cell(value)]);
  return [`### ${shortName(type)}`, prose(type), table(['value', 'description'], rows)];
}

function fieldTable({ fields }: DescMessage) {
  if (fields.length === 0) return 'The message has no fields.';
  const rows = fields.map((field) => [`\`${field.name}\``, typeOf(field), `${cell(field)}${alternatives(field)}`]);
  return table(['field', 'type', 'description'], rows);
}

function alternatives(field: DescField) {
  const others = field.oneof?.fields.filter((each) => each !== field) ?? [];
  return others.length === 0 ? '' : ` Excludes ${others.map(({ name }) => `\`${name}\``).join(', ')}.`;
}

function typeOf(field: DescField) {
  const element =
    field.scalar === undefined ? link(field.message ?? field.enum) : ScalarType[field.scalar].toLowerCase();
  if (field.fieldKind === 'map') return `map of ${ScalarType[field.mapKey].toLowerCase()} to ${element}`;
  if (field.fieldKind === 'list') return `repeated ${element}`;
  return field.proto.proto3Optional ? `optional ${element}` : element;
}

const shortName = ({ typeName }: { typeName: string }) => typeName.slice(adminPackage.length + 1);

function link(type: DescService | DescMessage | DescEnum) {
  if (!type.typeName.startsWith(adminPackage)) return type.name;
  return `[${shortName(type)}](#${shortName(type).replaceAll('.', '').toLowerCase()})`;
}

/** Returns an element's comment as Markdown. Outside code spans, `<` would start an HTML tag. */
const prose = (element: Element) =>
  commentOf(element).replace(/`[^`]*`|</g, (found) => (found === '<' ? '&lt;' : found));
const cell = (element: Element) => prose(element).replace(/\s+/g, ' ').replaceAll('|', '\\|');
const table = (head: string[], rows: string[][]) =>
  [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
