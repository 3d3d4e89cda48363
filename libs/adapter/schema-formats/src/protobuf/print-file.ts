import { isFieldSet } from '@bufbuild/protobuf';
import { protoCamelCase } from '@bufbuild/protobuf/reflect';
import * as wkt from '@bufbuild/protobuf/wkt';
import { ENUM_NUMBER_MAX, FIELD_NUMBER_MAX, FieldType, joinName, Label } from './descriptors';
import { quote, SCALAR_TYPES, scalarKeyword, withoutPlusSigns } from './literals';
import { type CountedEntries, isMapEntry } from './map-entries';
import { type OptionOwner, type PrintContext, printOptions } from './options';
import { TYPE_KINDS } from './symbols';

type Field = wkt.FieldDescriptorProto;
type Members = Pick<wkt.DescriptorProto, 'field' | 'extension' | 'nestedType' | 'enumType' | 'oneofDecl'>;

/** Words that the parser would not read as a type name at the start of a field. */
const KEYWORDS =
  /^(message|enum|oneof|option|optional|required|repeated|reserved|extend|extensions|group|map|stream|service|export|local)$/;

/** How to print a descriptor. */
export interface PrintOptions extends PrintContext {
  /** Whether to sort imports, fields, enum values and reservations. Records identify messages by position, so they never are. */
  readonly isSorted: boolean;
  /** These are printed as messages with `option map_entry`, and all other entry types as `map<K, V>`. */
  readonly counted: CountedEntries;
}

/** Prints a linked descriptor as `.proto` source. */
export function printFile(file: wkt.FileDescriptorProto, options: PrintOptions): string {
  return `${new FilePrinter(file, options).lines().join('\n')}\n`;
}

class FilePrinter {
  constructor(
    private readonly file: wkt.FileDescriptorProto,
    private readonly context: PrintOptions,
  ) {}

  lines(): string[] {
    const { file } = this;
    const version =
      file.syntax === 'editions'
        ? `edition = "${wkt.Edition[file.edition].replace('EDITION_', '')}";`
        : `syntax = "${file.syntax || 'proto2'}";`;
    const imports = file.dependency.map((path, index) => {
      const weak = file.weakDependency.includes(index) ? 'weak ' : '';
      return `import ${file.publicDependency.includes(index) ? 'public ' : weak}${quote(path)};`;
    });
    return sections(
      [version, ...(file.package === '' ? [] : [`package ${file.package};`])],
      [
        ...(this.context.layout === 'comparable' ? imports.toSorted() : this.#sorted(imports, (line) => line)),
        ...file.optionDependency.map((path) => `import option ${quote(path)};`),
      ],
      this.#optionStatements(file, file.package),
      this.#members({ ...file, field: [], oneofDecl: [], nestedType: file.messageType }, file.package),
      file.service.flatMap((service) => this.#service(service)),
    );
  }

  #members(members: Members, scope: string): string[] {
    const fields = [...members.field, ...members.extension];
    const nested = new Map(members.nestedType.map((type) => [`.${joinName(scope, type.name)}`, type]));
    const implicitType = (field: Field) => {
      const type = nested.get(field.typeName);
      const isMap = type !== undefined && isMapEntry(type) && !this.context.counted.has(type);
      return field.type === FieldType.GROUP || isMap ? type : undefined;
    };
    const implicit = new Set(fields.map(implicitType));
    const hasGroup = fields.some(({ type }) => type === FieldType.GROUP);
    const hasFieldsFirst = this.context.layout === 'comparable' && !hasGroup;
    const unprinted = members.nestedType.filter((type) => !hasFieldsFirst || !implicit.has(type)).reverse();
    // A map or group declares a nested type. The messages before that type are printed first, to keep their indexes.
    const messagesUntilImplicit = () => {
      const types = [];
      for (let type = unprinted.pop(); type !== undefined && !implicit.has(type); type = unprinted.pop())
        types.push(type);
      return types.flatMap((type) => this.#message(type, scope));
    };
    const sorted = hasGroup ? members.field : this.#sorted(members.field, ({ number }) => number);
    const isChoice = (field: Field): number => Number(oneofOf(field, members) !== undefined);
    const ordered = hasFieldsFirst ? sorted.toSorted((left, right) => isChoice(left) - isChoice(right)) : sorted;
    const printed = [...ordered, ...members.extension].flatMap((field) => {
      const oneof = oneofOf(field, members);
      if (oneof !== undefined) {
        const choices = ordered.filter((each) => oneofOf(each, members) === oneof);
        if (choices[0] !== field) return [];
        const lines = choices.flatMap((each) => this.#field(each, { scope, label: '', type: implicitType(each) }));
        return block(`oneof ${oneof.name}`, [...this.#optionStatements(oneof, scope), ...lines]);
      }
      const type = implicitType(field);
      const lines = this.#field(field, { scope, label: this.#label(field), type });
      return [
        ...(type === undefined || hasFieldsFirst ? [] : messagesUntilImplicit()),
        ...(field.extendee === '' ? lines : block(`extend ${this.#typeName(field.extendee, scope)}`, lines)),
      ];
    });
    // Messages come before enums, because the KafkaJS client encodes with the first type of a schema.
    const enums = members.enumType.flatMap((enumeration) => this.#enum(enumeration, scope));
    return sections(printed, [...messagesUntilImplicit(), ...enums]);
  }

  #message(message: wkt.DescriptorProto, scope: string, head = `${visibility(message)}message ${message.name}`) {
    const inner = joinName(scope, message.name);
    const reserved = message.reservedRange.map(({ start, end }) => ({ start, end: end - 1 }));
    const extensions = this.#sorted(message.extensionRange, ({ start }) => start).map((each) => {
      const numbers = range({ start: each.start, end: each.end - 1 }, FIELD_NUMBER_MAX);
      return `extensions ${numbers}${brackets(printOptions(each, inner, this.context))};`;
    });
    const reservations = [...this.#reserved(reserved, message.reservedName, FIELD_NUMBER_MAX), ...extensions];
    return block(head, sections(this.#optionStatements(message, inner), reservations, this.#members(message, inner)));
  }

  #label(field: Field): string {
    if (field.label !== Label.OPTIONAL) return `${Label[field.label].toLowerCase()} `;
    return field.proto3Optional || ['', 'proto2'].includes(this.file.syntax) ? 'optional ' : '';
  }

  /** `type` is the map entry or group that the field declares. */
  #field(
    field: Field,
    { scope, label, type }: { scope: string; label: string; type: wkt.DescriptorProto | undefined },
  ): string[] {
    const options = printOptions(field, scope, this.context);
    if (field.jsonName !== protoCamelCase(field.name)) options.unshift(`json_name = ${quote(field.jsonName)}`);
    if (isFieldSet(field, wkt.FieldDescriptorProtoSchema.field.defaultValue)) {
      const text = field.type === FieldType.BYTES ? `"${field.defaultValue}"` : field.defaultValue;
      options.unshift(`default = ${field.type === FieldType.STRING ? quote(text) : withoutPlusSigns(text)}`);
    }
    const tail = `= ${field.number}${brackets(options)}`;
    const typeOf = ({ type, typeName }: Field, from: string) =>
      typeName === '' ? scalarKeyword(type) : this.#typeName(typeName, from);
    if (type === undefined) return [`${label}${typeOf(field, scope)} ${field.name} ${tail};`];
    if (field.type === FieldType.GROUP) return this.#message(type, scope, `${label}group ${type.name} ${tail}`);
    return [`map<${type.field.map((part) => typeOf(part, scope)).join(', ')}> ${field.name} ${tail};`];
  }

  #enum(enumeration: wkt.EnumDescriptorProto, scope: string): string[] {
    // The first value is the default.
    const values = this.#sorted(enumeration.value, (value) =>
      value === enumeration.value[0] ? -Infinity : value.number,
    );
    const body = sections(
      this.#optionStatements(enumeration, scope),
      this.#reserved(enumeration.reservedRange, enumeration.reservedName, ENUM_NUMBER_MAX),
      values.map((value) => `${value.name} = ${value.number}${brackets(printOptions(value, scope, this.context))};`),
    );
    return block(`${visibility(enumeration)}enum ${enumeration.name}`, body);
  }

  #service(service: wkt.ServiceDescriptorProto): string[] {
    const scope = this.file.package;
    const argument = (type: string, isStream: boolean) =>
      `(${isStream ? 'stream ' : ''}${this.#typeName(type, scope)})`;
    const methods = service.method.flatMap((method) => {
      const request = argument(method.inputType, method.clientStreaming);
      const head = `rpc ${method.name} ${request} returns ${argument(method.outputType, method.serverStreaming)}`;
      const options = this.#optionStatements(method, scope);
      return options.length === 0 ? [`${head};`] : block(head, options);
    });
    return block(`service ${service.name}`, sections(this.#optionStatements(service, scope), methods));
  }

  #reserved(ranges: readonly { start: number; end: number }[], names: readonly string[], max: number): string[] {
    return [
      ...this.#sorted(ranges, ({ start }) => start).map((each) => range(each, max)),
      ...this.#sorted(names, (name) => name).map((name) => (this.file.syntax === 'editions' ? name : quote(name))),
    ].map((text) => `reserved ${text};`);
  }

  #optionStatements(owner: OptionOwner, scope: string): string[] {
    return printOptions(owner, scope, this.context).map((option) => `option ${option};`);
  }

  /** Returns the shortest name for a type of the file's own package, and the full name for any other. */
  #typeName(absolute: string, scope: string): string {
    const fullName = absolute.slice(1);
    const prefix = joinName(this.file.package, '');
    const parts = fullName.startsWith(prefix) ? fullName.slice(prefix.length).split('.') : [];
    const candidates = [...parts.map((_, index) => parts.slice(-1 - index).join('.')), fullName];
    const denotesType = (name: string) =>
      !SCALAR_TYPES.has(name) &&
      !KEYWORDS.test(name) &&
      this.context.names.resolve(name, { scope, kinds: TYPE_KINDS }) === fullName;
    return candidates.find(denotesType) ?? absolute;
  }

  #sorted<T>(items: readonly T[], key: (item: T) => number | string): readonly T[] {
    return this.context.isSorted ? items.toSorted((a, b) => Number(key(a) > key(b)) - Number(key(a) < key(b))) : items;
  }
}

function oneofOf(field: Field, { oneofDecl }: Members): wkt.OneofDescriptorProto | undefined {
  const isMember = isFieldSet(field, wkt.FieldDescriptorProtoSchema.field.oneofIndex) && !field.proto3Optional;
  return isMember ? oneofDecl[field.oneofIndex] : undefined;
}

function visibility(element: { visibility: wkt.SymbolVisibility }): string {
  if (element.visibility === wkt.SymbolVisibility.VISIBILITY_EXPORT) return 'export ';
  return element.visibility === wkt.SymbolVisibility.VISIBILITY_LOCAL ? 'local ' : '';
}

function range({ start, end }: { start: number; end: number }, max: number): string {
  return start === end ? String(start) : `${start} to ${end === max ? 'max' : end}`;
}

function brackets(options: readonly string[]): string {
  return options.length === 0 ? '' : ` [${options.join(', ')}]`;
}

function block(head: string, body: readonly string[]): string[] {
  return body.length === 0 ? [`${head} {}`] : [`${head} {`, ...body.map((line) => line && `  ${line}`), '}'];
}

/** Joins groups of lines, with an empty line between two groups. */
function sections(...groups: (readonly string[])[]): string[] {
  return groups.flatMap((lines) => (lines.length === 0 ? [] : ['', ...lines])).slice(1);
}
