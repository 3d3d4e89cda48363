// The admin API imports buf/validate/validate.proto, and buf compiles an import only from source. That file is in the
// Buf registry, but the npm package of protovalidate has its descriptor, from which this module prints the declarations.
import type { DescEnum, DescExtension, DescField, DescMessage } from '@bufbuild/protobuf';
import { FieldDescriptorProto_Label as Label, FieldDescriptorProto_Type as Type } from '@bufbuild/protobuf/wkt';
import { file_buf_validate_validate as file } from '@bufbuild/protovalidate/gen/buf/validate/validate_pb.js';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Writes `proto/buf/validate/validate.proto`, which git ignores, into the buf workspace at `directory`. */
export function writeValidateProto(directory: string) {
  const lines = [
    '// Written by tools/generate/validate-proto.ts. Do not edit.',
    'syntax = "proto2";',
    `package ${file.proto.package};`,
    ...file.proto.dependency.map((name) => `import "${name}";`),
    ...file.messages.flatMap(messageLines),
    ...file.enums.flatMap(enumLines),
    ...file.extensions.flatMap((each) => block(`extend .${each.extendee.typeName}`, [labelled(each)])),
  ];
  const path = join(directory, 'proto', file.proto.name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `${lines.join('\n')}\n`);
}

const block = (head: string, lines: string[]) => [`${head} {`, ...lines.map((line) => `  ${line}`), '}'];
const declaration = ({ proto }: DescField | DescExtension) =>
  `${proto.typeName || Type[proto.type].toLowerCase()} ${proto.name} = ${proto.number};`;
const labelled = (field: DescField | DescExtension) =>
  `${Label[field.proto.label].toLowerCase()} ${declaration(field)}`;

function messageLines({ name, members, nestedMessages, nestedEnums, proto }: DescMessage): string[] {
  return block(`message ${name}`, [
    ...members.flatMap((each) =>
      each.kind === 'oneof' ? block(`oneof ${each.name}`, each.fields.map(declaration)) : labelled(each),
    ),
    ...proto.extensionRange.map(({ start, end }) => `extensions ${start} to ${end - 1};`),
    ...nestedMessages.flatMap(messageLines),
    ...nestedEnums.flatMap(enumLines),
  ]);
}

function enumLines({ name, values }: DescEnum) {
  return block(
    `enum ${name}`,
    values.map((value) => `${value.name} = ${value.number};`),
  );
}
