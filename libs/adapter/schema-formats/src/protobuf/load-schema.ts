import { create, createFileRegistry, type DescFile, type FileRegistry, fromBinary } from '@bufbuild/protobuf';
import {
  type DescriptorProto,
  type FileDescriptorProto,
  FileDescriptorProtoSchema,
  FileDescriptorSetSchema,
} from '@bufbuild/protobuf/wkt';
import { failure, type ResolvedSchema, type Result, success } from '@milena/model';
import { builtInFile } from './built-in-files';
import { isolateLocalNames } from './isolate-local-names';
import { linkFile } from './link-file';
import { countedEntries, type CountedEntries } from './map-entries';
import { interpretOptions, type PendingOptions } from './options';
import { printFile } from './print-file';
import { messageOf, SourceError } from './source-error';
import { SourceFile } from './source-file';
import { declareSymbols, NameResolver, type SymbolKind, type Symbols } from './symbols';
import { validateFile } from './validate-file';
import { checkWireFormat } from './wire-check';

/** A valid Protobuf schema. */
export interface ProtobufSchema {
  readonly file: DescFile;
  /** The types of the schema and of all that it imports. */
  readonly registry: FileRegistry;
  readonly names: NameResolver;
  readonly counted: CountedEntries;
  /** Whether the schema was given as a descriptor. */
  readonly isDescriptor: boolean;
  readonly canonical: string;
}

/** The file name that Confluent's registry and serializers give to a schema. */
const FILE_NAME = 'default';

/** Parses `.proto` source, or a FileDescriptorProto in base64. Imports are only the references and the built-in files. */
export function loadSchema(schema: ResolvedSchema): Result<ProtobufSchema> {
  const given = new Loader(schema).load({ hasPositions: true });
  if (!given.ok || given.value.canonical === schema.text) return given;
  // A registry stores the canonical text. Loading that too proves that it is valid, whatever a descriptor contained.
  const stored = new Loader({ ...schema, text: given.value.canonical }).load({ hasPositions: false });
  return stored.ok ? success({ ...stored.value, isDescriptor: given.value.isDescriptor }) : stored;
}

interface LoadedFile {
  readonly proto: FileDescriptorProto;
  readonly names: NameResolver;
  /** The symbols that an importing file sees: the file's own, and those of its public imports. */
  readonly exported: readonly Symbols[];
  readonly options: readonly PendingOptions[];
  /** See `SourceFile.impliedEntries`. Undefined if the file was given as a descriptor. */
  readonly impliedEntries?: ReadonlySet<DescriptorProto> | undefined;
}

type ParsedFile = Pick<LoadedFile, 'proto' | 'options' | 'impliedEntries'>;

class Loader {
  /** Each file follows its imports. */
  readonly #files = new Map<string, LoadedFile>();
  readonly #symbols = new Map<string, SymbolKind>();
  readonly #offsets = new Map<object, number>();
  /** The chain of imports that is being loaded. After an error, the last is the file that has it. */
  readonly #loading: { name: string; text: string }[] = [];

  constructor(private readonly schema: ResolvedSchema) {}

  load({ hasPositions }: { hasPositions: boolean }): Result<ProtobufSchema> {
    try {
      const { proto, names, options, impliedEntries } = this.#loadFile(FILE_NAME, this.schema.text);
      const files = [...this.#files.values()].map((each) => each.proto);
      const registry = createFileRegistry(create(FileDescriptorSetSchema, { file: files }));
      isolateLocalNames(registry);
      const file = registry.getFile(FILE_NAME) as DescFile;
      validateFile(file, registry);
      for (const pending of options) interpretOptions(pending, { names, registry });
      const counted = countedEntries(proto, impliedEntries ?? new Set());
      const canonical = printFile(proto, { names, registry, counted, isSorted: false, layout: 'source' });
      return success({ file, registry, names, counted, isDescriptor: impliedEntries === undefined, canonical });
    } catch (error) {
      const { name, text } = this.#loading.at(-1) ?? { name: FILE_NAME, text: this.schema.text };
      const at = error instanceof SourceError && hasPositions ? error.at : undefined;
      const offset = typeof at === 'object' ? this.#offsets.get(at) : at;
      const where = `${name === FILE_NAME ? '' : ` in import '${name}'`}${position(text, offset)}`;
      return failure('INVALID_REQUEST', `Invalid Protobuf schema${where}: ${messageOf(error)}.`);
    }
  }

  #loadFile(name: string, content: string | FileDescriptorProto): LoadedFile {
    this.#loading.push({ name, text: typeof content === 'string' ? content : '' });
    const { proto, options, impliedEntries }: ParsedFile =
      typeof content === 'string' ? this.#parse(content) : { proto: content, options: [] };
    if (new Set(proto.dependency).size < proto.dependency.length) throw new Error('a file is imported twice');
    const imports = proto.dependency.map((path) => this.#import(path));
    const symbols = declareSymbols(proto, this.#symbols);
    const names = new NameResolver([symbols, ...imports.flatMap(({ exported }) => exported)]);
    // A built-in descriptor is shared, and already linked.
    if (typeof content === 'string') {
      proto.name = name;
      for (const pending of options) interpretOptions(pending, undefined);
      linkFile(proto, names);
    }
    const exported = [
      ...new Set([symbols, ...proto.publicDependency.flatMap((index) => imports[index]?.exported ?? [])]),
    ];
    const file = { proto, names, exported, options, impliedEntries };
    this.#files.set(name, file);
    this.#loading.pop();
    return file;
  }

  #import(path: string): LoadedFile {
    const loaded = this.#files.get(path);
    if (loaded !== undefined) return loaded;
    const content = this.schema.imports.find(({ name }) => name === path)?.text ?? builtInFile(path);
    const offset = this.#loading.at(-1)?.text.indexOf(`"${path}"`) ?? -1;
    const invalid = (problem: string) =>
      new SourceError(`import '${path}' ${problem}`, offset < 0 ? undefined : offset);
    if (content === undefined) throw invalid("is not among the schema's references");
    if (this.#loading.some(({ name }) => name === path)) throw invalid('forms a cycle');
    return this.#loadFile(path, content);
  }

  #parse(text: string): ParsedFile {
    if (text.trim() === '') throw new Error('the text is empty');
    if (!/^[A-Za-z0-9+/]+={0,2}$/.test(text.trim())) return new SourceFile(text, this.#offsets);
    try {
      const bytes = Buffer.from(text, 'base64');
      checkWireFormat(FileDescriptorProtoSchema, bytes);
      const proto = fromBinary(FileDescriptorProtoSchema, bytes);
      if (bytes.length === 0 || proto.$unknown?.some(({ no }) => no < 1000) === true) throw new Error('unknown fields');
      return { proto, options: [] };
    } catch {
      throw new SourceError('the text is neither .proto source nor a FileDescriptorProto in base64', 0);
    }
  }
}

function position(text: string, offset: number | undefined): string {
  if (offset === undefined) return '';
  const lines = text.slice(0, offset).split('\n');
  return ` at line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}`;
}
