// Builds the descriptors that reflection serves from the code of protoc-gen-es, because `npm start` does not install
// buf. That code embeds each file's descriptor without comments, and has the comments as JSDoc.
import { create, createRegistry, toBinary } from '@bufbuild/protobuf';
import { FileDescriptorSetSchema, SourceCodeInfoSchema } from '@bufbuild/protobuf/wkt';
import { build } from 'esbuild';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { compileFunction } from 'node:vm';
import { root } from '../runtime/bootstrap.mjs';

/** @import { AnyDesc, DescFile } from '@bufbuild/protobuf' */
/** @typedef {Exclude<AnyDesc, DescFile>} Element */

/**
 * Returns the encoded FileDescriptorSet, with comments, of the given `_pb.ts` modules and all their imports.
 * @param {string[]} modules
 */
export async function encodeDescriptorSet(modules) {
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    stdin: {
      contents: `exports.modules = [${modules.map((path) => `require(${JSON.stringify(path)})`)}];`,
      resolveDir: root,
    },
    bundle: true,
    format: 'cjs',
    metafile: true,
    write: false,
    logLevel: 'silent',
  });
  /** @type {{ modules: Record<string, AnyDesc>[] }} */
  const loaded = { modules: [] };
  compileFunction(outputFiles.map(({ text }) => text).join(''), ['exports']).call(undefined, loaded);

  // A registry can be created from the set only if every file comes after its imports.
  /** @type {Set<DescFile>} */
  const files = new Set();
  /** @param {DescFile} file */
  const add = (file) => {
    if (files.has(file)) return;
    file.dependencies.forEach(add);
    files.add(file);
  };
  for (const exported of loaded.modules.flatMap((each) => Object.values(each)))
    if (exported.kind === 'file') add(exported);

  // Packages, such as the one of the well-known types, have the JSDoc in their declaration files. That of
  // validate.proto and descriptor.proto is left out: both are in every reflection response about the admin API, and
  // their long comments would fill the send queue of a reflection stream.
  const documented = Object.keys(metafile.inputs).filter((path) => /(?<!validate|descriptor)_pb\.[jt]s$/.test(path));
  const comments = new Map(documented.flatMap((path) => readComments(join(root, path.replace(/\.js$/, '.d.ts')))));
  // For the same reason, the CEL source of protovalidate's standard rules is left out. It is most of validate.proto.
  const rules = [...files].filter(({ proto }) => proto.package === 'buf.validate').flatMap(({ messages }) => messages);
  for (const { proto } of rules.flatMap(({ fields }) => fields)) delete proto.options;
  const file = [...files].map((each) => ({ ...each.proto, sourceCodeInfo: sourceCodeInfo(each, comments) }));
  return toBinary(FileDescriptorSetSchema, create(FileDescriptorSetSchema, { file }));
}

/** A JSDoc block of protoc-gen-es: the lines of the comment, the kind of the element, and its name or declaration. */
const JSDOC = /\/\*\*\n((?: *\*(?: .*)?\n)*?) *\* @generated from (enum value|\w+):? (.*)/g;

/**
 * Returns pairs of the full name of an element and its comment.
 * @param {string} path
 * @returns {[string, string][]}
 */
function readComments(path) {
  let type = '';
  return [...readFileSync(path, 'utf8').matchAll(JSDOC)].map(([, lines = '', kind, subject = '']) => {
    // The JSDoc of a field or an enum value has only its declaration, and follows that of its message or enum.
    if (kind === 'message' || kind === 'enum') type = subject;
    const member = /(\w+) = -?\d+/.exec(subject)?.[1];
    const name = member === undefined ? subject : `${kind === 'extension' ? '' : type}.${member}`;
    const comment = lines.replace(/^ *\*/gm, '').replace(/\n\n$/, '\n');
    return [name, comment.replaceAll('*\\/', '*/')];
  });
}

/**
 * @param {DescFile} file
 * @param {Map<string, string>} comments
 */
function sourceCodeInfo(file, comments) {
  const location = [...createRegistry(file)]
    .flatMap((type) => [type, ...membersOf(type)])
    .map((element) => ({
      path: sourcePath(element),
      span: [0, 0, 0],
      leadingComments: comments.get(nameOf(element)) ?? '',
    }))
    .filter(({ leadingComments }) => leadingComments);
  return create(SourceCodeInfoSchema, { location });
}

/**
 * @param {Element} type
 * @returns {Element[]}
 */
function membersOf(type) {
  if (type.kind === 'service') return type.methods;
  if (type.kind === 'enum') return type.values;
  return type.kind === 'message' ? [...type.fields, ...type.oneofs] : [];
}

/** @param {Element} element */
function nameOf(element) {
  if (element.kind === 'extension') return `.${element.name}`;
  return 'typeName' in element ? element.typeName : `${element.parent.typeName}.${element.name}`;
}

/**
 * Returns an element's path in SourceCodeInfo: pairs of a field number of descriptor.proto and an index.
 * @param {Element} element
 * @returns {number[]}
 */
export function sourcePath(element) {
  const { kind, proto } = element;
  /** @type {(parent: Element | undefined, number: number, siblings: unknown[]) => number[]} */
  const within = (parent, number, siblings) => [...(parent ? sourcePath(parent) : []), number, siblings.indexOf(proto)];
  if (kind === 'service') return within(undefined, 6, element.file.proto.service);
  if (kind === 'rpc') return within(element.parent, 2, element.parent.proto.method);
  if (kind === 'field') return within(element.parent, 2, element.parent.proto.field);
  if (kind === 'oneof') return within(element.parent, 8, element.parent.proto.oneofDecl);
  if (kind === 'enum_value') return within(element.parent, 2, element.parent.proto.value);
  const { parent, file } = element;
  if (kind === 'message') return within(parent, parent ? 3 : 4, parent?.proto.nestedType ?? file.proto.messageType);
  if (kind === 'enum') return within(parent, parent ? 4 : 5, (parent ?? file).proto.enumType);
  return within(parent, parent ? 6 : 7, (parent ?? file).proto.extension);
}
