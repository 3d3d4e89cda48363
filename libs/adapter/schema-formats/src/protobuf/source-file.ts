import { create } from '@bufbuild/protobuf';
import { protoCamelCase } from '@bufbuild/protobuf/reflect';
import * as wkt from '@bufbuild/protobuf/wkt';
import { Enum, Field, MapField, type NamespaceBase, OneOf, type ReflectionObject, Service, Type } from 'protobufjs';
import { FIELD_NUMBER_MAX, ENUM_NUMBER_MAX, joinName, Label, FieldType } from './descriptors';
import { readLiteral, SCALAR_TYPES } from './literals';
import type { OptionOwner, PendingOptions } from './options';
import { SourceError } from './source-error';
import { endsStatement, readTokens, type SourceOption, type Token, unexpected } from './source-tokens';
import { parseSyntaxTree, tokenIndexOf } from './syntax-tree';

/** The declarations of a message, or the top-level ones of a file. */
type Members = Pick<wkt.DescriptorProto, 'field' | 'extension' | 'nestedType' | 'enumType'>;

/** Converts `.proto` source to a descriptor as protoc's parser does: type names and options are not resolved yet. */
export class SourceFile {
  readonly proto = create(wkt.FileDescriptorProtoSchema);
  readonly options: PendingOptions[] = [];
  /** The entry types of the `map<K, V>` fields. */
  readonly impliedEntries = new Set<wkt.DescriptorProto>();
  readonly #tokens: readonly Token[];
  readonly #offsets: Map<object, number>;

  /** Adds the source offset of each element to `offsets`. Throws a SourceError. */
  constructor(source: string, offsets: Map<object, number>) {
    const { tokens, fileOptions } = readTokens(source);
    this.#tokens = tokens;
    this.#offsets = offsets;
    this.#readHeader();
    const { namespace, packageName } = parseSyntaxTree(tokens);
    const { proto } = this;
    if (packageName !== undefined) proto.package = this.#name(packageName, /^\w+(\.[A-Za-z_]\w*)*$/);
    this.#addOptions(proto, proto.package, fileOptions);
    const members = { field: [], extension: proto.extension, nestedType: proto.messageType, enumType: proto.enumType };
    this.#addMembers(members, namespace, proto.package);
    for (const token of tokens) {
      const [misplaced] = [...token.bracketOptions, ...token.blockOptions];
      if (misplaced !== undefined) throw new SourceError('an option is not allowed here', misplaced.offset);
    }
  }

  /** Reads the syntax and the imports, of which protobufjs accepts too much and reports too little. */
  #readHeader(): void {
    const { proto } = this;
    const [keyword, , version] = this.#tokens;
    if (version?.kind === 'string' && (keyword?.text === 'syntax' || keyword?.text === 'edition')) {
      const name = readLiteral('string', version);
      const known = keyword.text === 'syntax' ? ['proto2', 'proto3'] : ['2023', '2024'];
      if (!known.includes(name))
        throw new SourceError(`the ${keyword.text} must be ${known.join(' or ')}`, version.offset);
      if (name !== 'proto2') proto.syntax = name === 'proto3' ? name : 'editions';
      if (keyword.text === 'edition') proto.edition = wkt.Edition[name === '2023' ? 'EDITION_2023' : 'EDITION_2024'];
    }
    for (const [index, token] of this.#tokens.entries()) {
      if (token.text !== 'import' || !endsStatement(this.#tokens[index - 1])) continue;
      const modifier = this.#tokens[index + 1]?.text;
      const path = this.#tokens.slice(index + 1, index + 3).find(({ kind }) => kind === 'string');
      if (path === undefined) continue;
      if (modifier === 'option') throw new SourceError("'import option' is not supported", token.offset);
      if (modifier === 'public') proto.publicDependency.push(proto.dependency.length);
      if (modifier === 'weak') proto.weakDependency.push(proto.dependency.length);
      proto.dependency.push(readLiteral('string', path));
    }
  }

  /** Adds the declarations in the order of the source, on which message indexes depend. Returns the fields. */
  #addMembers(into: Members, parent: NamespaceBase, scope: string): Map<Field, wkt.FieldDescriptorProto> {
    const all = [...parent.nestedArray, ...(parent instanceof Type ? parent.fieldsArray : [])];
    // protobufjs wraps a proto3 optional extension in a oneof, and lists a group both as a type and as a field.
    const declarations = all.flatMap((each): ReflectionObject[] => (each instanceof OneOf ? each.fieldsArray : [each]));
    const fields = new Map<Field, wkt.FieldDescriptorProto>();
    for (const each of declarations.sort((a, b) => tokenIndexOf(a.name) - tokenIndexOf(b.name))) {
      if (each instanceof Type) into.nestedType.push(this.#message(each, scope));
      else if (each instanceof Enum) into.enumType.push(this.#enum(each, scope));
      else if (each instanceof Service && !(parent instanceof Type))
        this.proto.service.push(this.#service(each, scope));
      else if (each instanceof Field) {
        const field = this.#field(each, scope);
        if (each instanceof MapField) into.nestedType.push(this.#mapEntry(each, field));
        (each.extend === undefined ? into.field : into.extension).push(field);
        if (each.extend === undefined) fields.set(each, field);
      } else throw unexpected(this.#token(each.name));
    }
    return fields;
  }

  #message(type: Type, parentScope: string): wkt.DescriptorProto {
    const message = this.#declare(create(wkt.DescriptorProtoSchema), type.name);
    const scope = joinName(parentScope, message.name);
    this.#setVisibility(message, type.name);
    this.#addOptions(message, scope, this.#blockOptions(type.name));
    const fields = this.#addMembers(message, type, scope);
    for (const oneof of type.oneofsArray.filter((each) => !each.isProto3Optional)) {
      const declaration = this.#declare(create(wkt.OneofDescriptorProtoSchema), oneof.name);
      this.#addOptions(declaration, scope, this.#blockOptions(oneof.name));
      for (const [source, field] of fields) if (source.partOf === oneof) field.oneofIndex = message.oneofDecl.length;
      message.oneofDecl.push(declaration);
    }
    const taken = new Set([...message.field, ...message.oneofDecl].map(({ name }) => name));
    for (const field of message.field.filter((each) => each.proto3Optional)) {
      // As in protoc, a proto3 optional field gets a synthetic oneof with a free name, after the real oneofs.
      let name = field.name.replace(/^_?/, '_');
      while (taken.has(name)) name = `X${name}`;
      taken.add(name);
      field.oneofIndex = message.oneofDecl.push(create(wkt.OneofDescriptorProtoSchema, { name })) - 1;
    }
    let options: readonly SourceOption[] = [];
    for (const source of (type.extensions as number[][] | undefined) ?? []) {
      const range = this.#range(create(wkt.DescriptorProto_ExtensionRangeSchema), source, FIELD_NUMBER_MAX);
      range.end++;
      // The ranges of one statement share its options.
      if (this.#token((source[0] ?? 0) - 1).text !== ',') options = this.#bracketOptions(source[0] ?? 0);
      this.#addOptions(range, scope, options);
      message.extensionRange.push(range);
    }
    for (const source of this.#reserveNames(message, type)) {
      const range = this.#range(create(wkt.DescriptorProto_ReservedRangeSchema), source, FIELD_NUMBER_MAX);
      range.end++;
      message.reservedRange.push(range);
    }
    return message;
  }

  #field(source: Field, scope: string): wkt.FieldDescriptorProto {
    const field = this.#declare(create(wkt.FieldDescriptorProtoSchema), source.name);
    field.number = this.#integer(source.id);
    const { rule } = source as { rule?: string };
    field.label = rule === 'repeated' ? Label.REPEATED : rule === 'required' ? Label.REQUIRED : Label.OPTIONAL;
    if (source.extend !== undefined) field.extendee = source.extend;
    if (source.getOption('proto3_optional') === true) field.proto3Optional = true;
    if (source.type.toLowerCase() === source.name) {
      if (!/^[A-Z]/.test(field.name)) throw new SourceError("a group's name must begin with a capital letter", field);
      field.type = FieldType.GROUP;
      field.typeName = field.name;
      field.name = field.name.toLowerCase();
    } else if (!(source instanceof MapField)) setType(field, source.type);
    field.jsonName = protoCamelCase(field.name);
    const options = this.#bracketOptions(source.id).filter(({ name, value: text, offset }) => {
      if (name.join() === 'json_name') field.jsonName = readLiteral('string', { text, offset });
      else if (name.join() !== 'default') return true;
      // Confluent's Java client prints the default of a `bytes` field without quotes.
      else if (source.type === 'bytes' && /^[\w.-]+$/.test(text)) field.defaultValue = text;
      else field.defaultValue = SCALAR_TYPES.has(source.type) ? readLiteral(source.type, { text, offset }) : text;
      return false;
    });
    this.#addOptions(field, scope, options);
    return field;
  }

  /** Returns the entry type of a map field, and makes the field a repeated field of that type. */
  #mapEntry(source: MapField, field: wkt.FieldDescriptorProto): wkt.DescriptorProto {
    const name = `${protoCamelCase(`_${field.name}`)}Entry`;
    const entry = create(wkt.DescriptorProtoSchema, { name, options: { mapEntry: true } });
    entry.field = Object.entries({ key: source.keyType, value: source.type }).map(([name, type], index) => {
      const part = create(wkt.FieldDescriptorProtoSchema, { name, jsonName: name, number: index + 1 });
      part.label = Label.OPTIONAL;
      setType(part, type);
      return part;
    });
    for (const element of [entry, ...entry.field]) this.#offsets.set(element, this.#token(source.name).offset);
    field.label = Label.REPEATED;
    field.typeName = name;
    this.impliedEntries.add(entry);
    return entry;
  }

  #enum(source: Enum, scope: string): wkt.EnumDescriptorProto {
    const enumeration = this.#declare(create(wkt.EnumDescriptorProtoSchema), source.name);
    this.#setVisibility(enumeration, source.name);
    this.#addOptions(enumeration, scope, this.#blockOptions(source.name));
    enumeration.value = Object.entries(source.values).map(([name, number]) => {
      const value = this.#declare(create(wkt.EnumValueDescriptorProtoSchema), name);
      value.number = this.#integer(number);
      this.#addOptions(value, scope, this.#bracketOptions(number));
      return value;
    });
    enumeration.reservedRange = this.#reserveNames(enumeration, source).map((range) =>
      this.#range(create(wkt.EnumDescriptorProto_EnumReservedRangeSchema), range, ENUM_NUMBER_MAX),
    );
    return enumeration;
  }

  #service(source: Service, scope: string): wkt.ServiceDescriptorProto {
    const service = this.#declare(create(wkt.ServiceDescriptorProtoSchema), source.name);
    const [nested] = source.nestedArray;
    if (nested !== undefined) throw unexpected(this.#token(nested.name));
    this.#addOptions(service, scope, this.#blockOptions(source.name));
    service.method = source.methodsArray.map((each) => {
      const method = this.#declare(create(wkt.MethodDescriptorProtoSchema), each.name);
      method.inputType = each.requestType;
      method.outputType = each.responseType;
      if (each.requestStream === true) method.clientStreaming = true;
      if (each.responseStream === true) method.serverStreaming = true;
      this.#addOptions(method, scope, this.#blockOptions(each.name));
      return method;
    });
    return service;
  }

  /** Adds the reserved names, which are strings, or identifiers in an edition. Returns the reserved ranges. */
  #reserveNames(into: { reservedName: string[] }, source: Type | Enum): number[][] {
    const reserved = (source.reserved as (number[] | string)[] | undefined) ?? [];
    for (const name of reserved.filter((each) => typeof each === 'string')) {
      into.reservedName.push(this.proto.syntax === 'editions' ? name : readLiteral('string', this.#token(name)));
    }
    return reserved.filter((each) => typeof each !== 'string');
  }

  /** Sets the bounds of a range. The end is inclusive. */
  #range<T extends { start: number; end: number }>(range: T, [start = 0, end = 0]: number[], max: number): T {
    range.start = this.#integer(start);
    range.end = this.#token(end).text === 'max' ? max : this.#integer(end);
    this.#offsets.set(range, this.#token(start).offset);
    return range;
  }

  #setVisibility(element: { visibility: wkt.SymbolVisibility }, name: string): void {
    const modifier = this.#tokens[tokenIndexOf(name) - 2]?.text;
    if (modifier === 'export') element.visibility = wkt.SymbolVisibility.VISIBILITY_EXPORT;
    if (modifier === 'local') element.visibility = wkt.SymbolVisibility.VISIBILITY_LOCAL;
  }

  #declare<T extends { name: string }>(element: T, name: string): T {
    element.name = this.#name(name, /^\w+$/);
    this.#offsets.set(element, this.#token(name).offset);
    return element;
  }

  #addOptions(owner: OptionOwner, scope: string, options: readonly SourceOption[]): void {
    if (options.length > 0) this.options.push({ owner, scope, options });
  }

  /** Removes and returns the options in the block of the declaration that has this token. */
  #blockOptions(placeholder: string): readonly SourceOption[] {
    return this.#statementEnd(placeholder).blockOptions.splice(0);
  }

  /** Removes and returns the options in the brackets of the statement that has this token. */
  #bracketOptions(placeholder: number): readonly SourceOption[] {
    return this.#statementEnd(placeholder).bracketOptions.splice(0);
  }

  #statementEnd(placeholder: string | number): Token {
    let index = tokenIndexOf(placeholder);
    while (!endsStatement(this.#tokens[index])) index++;
    return this.#token(index);
  }

  #name(placeholder: string, pattern: RegExp): string {
    const token = this.#token(placeholder);
    if (!pattern.test(token.text)) throw unexpected(token);
    return token.text;
  }

  #integer(placeholder: number): number {
    return Number(readLiteral('int32', this.#token(placeholder)));
  }

  #token(placeholder: string | number): Token {
    const token = this.#tokens[tokenIndexOf(placeholder)];
    if (token === undefined) throw new SourceError('a name or number is not valid', undefined);
    return token;
  }
}

function setType(field: wkt.FieldDescriptorProto, name: string): void {
  const scalar = SCALAR_TYPES.get(name);
  if (scalar === undefined) field.typeName = name;
  else field.type = scalar;
}
