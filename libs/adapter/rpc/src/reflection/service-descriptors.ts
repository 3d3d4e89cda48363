import { createFileRegistry, fromBinary, toBinary, type DescFile, type FileRegistry } from '@bufbuild/protobuf';
import { FileDescriptorProtoSchema, FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';
import { DESCRIPTOR_SET } from '@milena/proto/descriptor-set';

/**
 * The compiler's file descriptors, with the lookups that reflection needs. A lookup of an unknown name returns
 * undefined.
 */
export interface ServiceDescriptors {
  /** Returns the encoded descriptors of a file and all its imports. */
  fileByName(name: string): readonly Uint8Array[] | undefined;
  /** Returns the file that defines a message, enum, service, extension, method or field, and all its imports. */
  fileBySymbol(symbol: string): readonly Uint8Array[] | undefined;
  /** Returns the file that defines extension `number` of a message, and all its imports. */
  fileByExtension(messageName: string, number: number): readonly Uint8Array[] | undefined;
  hasMessage(name: string): boolean;
}

/**
 * Loads the descriptors of all services. This takes a few milliseconds, so call it only at the first reflection
 * request.
 */
export function readServiceDescriptors(): ServiceDescriptors {
  const set = fromBinary(FileDescriptorSetSchema, Buffer.from(DESCRIPTOR_SET, 'base64'));
  return new RegisteredFiles(createFileRegistry(set));
}

class RegisteredFiles implements ServiceDescriptors {
  /** Caches the encoded files, because encoding is the slowest part of a response. */
  readonly #encoded = new Map<DescFile, Uint8Array>();

  constructor(private readonly registry: FileRegistry) {}

  fileByName(name: string): readonly Uint8Array[] | undefined {
    return this.#withImports(this.registry.getFile(name));
  }

  fileBySymbol(symbol: string): readonly Uint8Array[] | undefined {
    return this.#withImports(this.registry.get(symbol)?.file ?? this.#fileOfMember(symbol));
  }

  fileByExtension(messageName: string, number: number): readonly Uint8Array[] | undefined {
    const extendee = this.registry.getMessage(messageName);
    return this.#withImports(extendee && this.registry.getExtensionFor(extendee, number)?.file);
  }

  hasMessage(name: string): boolean {
    return this.registry.getMessage(name) !== undefined;
  }

  #fileOfMember(symbol: string): DescFile | undefined {
    const dot = symbol.lastIndexOf('.');
    const parent = this.registry.get(symbol.slice(0, Math.max(0, dot)));
    const name = symbol.slice(dot + 1);
    const members = parent?.kind === 'service' ? parent.methods : parent?.kind === 'message' ? parent.fields : [];
    return members.some((member) => member.name === name) ? parent?.file : undefined;
  }
  /** Returns the file, followed by each of its direct and transitive imports once. */
  #withImports(file: DescFile | undefined): readonly Uint8Array[] | undefined {
    if (file === undefined) return undefined;
    const found = new Set([file]);
    // Iterating over a Set also visits the elements that are added during the iteration.
    for (const each of found) for (const imported of each.dependencies) found.add(imported);
    return [...found].map((each) => this.#bytesOf(each));
  }

  #bytesOf(file: DescFile): Uint8Array {
    const bytes = this.#encoded.get(file) ?? toBinary(FileDescriptorProtoSchema, file.proto);
    this.#encoded.set(file, bytes);
    return bytes;
  }
}
