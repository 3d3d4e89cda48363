// Builds the descriptors that reflection serves from the code of protoc-gen-es, because `npm start` does not install
// buf. That code embeds each file's descriptor without comments, and has the comments as JSDoc.
import { create, createRegistry, toBinary } from '@bufbuild/protobuf';
import { FileDescriptorSetSchema, SourceCodeInfoSchema } from '@bufbuild/protobuf/wkt';
import { build } from 'esbuild';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { compileFunction } from 'node:vm';
import { root } from '../runtime/bootstrap.mjs';

/** Returns the encoded FileDescriptorSet, with comments, of the given `_pb.ts` modules and all their imports. */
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
  const loaded = { modules: [] };
  compileFunction(outputFiles[0].text, ['exports'])(loaded);

  // A registry can be created from the set only if every file comes after its imports.
  const files = new Set();
  const add = (file) => {
    if (files.has(file)) return;
    file.dependencies.forEach(add);
    files.add(file);
  };
  for (const exported of loaded.modules.flatMap(Object.values)) if (exported.kind === 'file') add(exported);

  // Packages, such as the one of the well-known types, have the JSDoc in their declaration files. That of
  // validate.proto and descriptor.proto is left out: both are in every reflection response about the admin API, and
  // their long comments would fill the send queue of a reflection stream.
  const documented = Object.keys(metafile.inputs).filter((path) => /(?<!validate|descriptor)_pb\.[jt]s$/.test(path));
  const comments = new Map(documented.flatMap((path) => readComments(join(root, path.replace(/\.js$/, '.d.ts')))));
  // For the same reason, the CEL source of protovalidate's standard rules is left out. It is most of validate.proto.
  const rules = [...files].filter(({ proto }) => proto.package === 'buf.validate').flatMap(({ messages }) => messages);
  for (const { proto } of rules.flatMap(({ fields }) => fields)) proto.options = undefined;
  const file = [...files].map((each) => ({ ...each.proto, sourceCodeInfo: sourceCodeInfo(each, comments) }));
  return toBinary(FileDescriptorSetSchema, create(FileDescriptorSetSchema, { file }));
}

/** A JSDoc block of protoc-gen-es: the lines of the comment, the kind of the element, and its name or declaration. */
const JSDOC = /\/\*\*\n((?: *\*(?: .*)?\n)*?) *\* @generated from (enum value|\w+):? (.*)/g;

/**
 * Returns pairs of the full name of an element and its comment.
 * @returns {[string, string][]}
 */
function readComments(path) {
  let type = '';
  return [...readFileSync(path, 'utf8').matchAll(JSDOC)].map(([, lines, kind, subject]) => {
    // The JSDoc of a field or an enum value has only its declaration, and follows that of its message or enum.
    if (kind === 'message' || kind === 'enum') type = subject;
    const member = /(\w+) = -?\d+/.exec(subject)?.[1];
    const name = member === undefined ? subject : `${kind === 'extension' ? '' : type}.${member}`;
    const comment = lines.replace(/^ *\*/gm, '').replace(/\n\n$/, '\n');
    return [name, comment.replaceAll('*\\/', '*/')];
  });
}

function sourceCodeInfo(file, comments) {
  const location = [...createRegistry(file)]
    .flatMap((type) => [type, ...membersOf(type)])
    .map((element) => ({ path: sourcePath(element), span: [0, 0, 0], leadingComments: comments.get(nameOf(element)) }))
    .filter(({ leadingComments }) => leadingComments);
  return create(SourceCodeInfoSchema, { location });
}

/** @param {any} type A service, an enum, a message or an extension. */
const membersOf = ({ methods = [], values = [], fields = [], oneofs = [] }) => [
  ...methods,
  ...values,
  ...fields,
  ...oneofs,
];

const nameOf = ({ kind, typeName, parent, name }) =>
  kind === 'extension' ? `.${name}` : (typeName ?? `${parent.typeName}.${name}`);

/** Returns an element's path in SourceCodeInfo: pairs of a field number of descriptor.proto and an index. */
export function sourcePath({ kind, proto, parent, file }) {
  const inParent = (number, list) => [...sourcePath(parent), number, parent.proto[list].indexOf(proto)];
  const inFile = (number, list) => [number, file.proto[list].indexOf(proto)];
  switch (kind) {
    case 'service':
      return inFile(6, 'service');
    case 'rpc':
      return inParent(2, 'method');
    case 'message':
      return parent ? inParent(3, 'nestedType') : inFile(4, 'messageType');
    case 'enum':
      return parent ? inParent(4, 'enumType') : inFile(5, 'enumType');
    case 'extension':
      return parent ? inParent(6, 'extension') : inFile(7, 'extension');
    case 'field':
      return inParent(2, 'field');
    case 'oneof':
      return inParent(8, 'oneofDecl');
    default:
      return inParent(2, 'value');
  }
}
