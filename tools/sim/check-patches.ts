// Part of `npm run check`: every patch in tools/sim/patches applies, and the patched files type-check.
import { join, relative } from 'node:path';
import ts from 'typescript';
import { applyPatches, type LocatedPatch } from './apply-patches.ts';
import { createFileFinder, locatePatches, PATCHED_BUGS, root } from './patched-sources.ts';

const { files, errors } = locatePatches();

/** Whether a patch matches a complete expression or the start of a statement. Otherwise its guard would change the code. */
function fitsSyntax(node: ts.Node, patch: LocatedPatch): boolean | undefined {
  if (node.end < patch.end || node.pos > patch.start) return false;
  const fits =
    patch.insert === undefined
      ? ts.isExpression(node) && node.end === patch.end
      : ts.isStatement(node) && ts.isBlock(node.parent);
  return (fits && node.getStart() === patch.start) || ts.forEachChild(node, (child) => fitsSyntax(child, patch));
}

function checkSyntax() {
  for (const [path, { source, patches }] of files) {
    const tree = ts.createSourceFile(path, source, ts.ScriptTarget.Latest, true);
    for (const { bug, file, find, insert } of patches.filter((patch) => !fitsSyntax(tree, patch))) {
      const expected = insert === undefined ? 'a complete expression' : 'the start of a statement in a block';
      errors.push(`planted bug "${bug}", ${file}: \`${find}\` is not ${expected}`);
    }
  }
}

function checkSpecsExist() {
  const findFile = createFileFinder();
  for (const { bug, spec } of PATCHED_BUGS.filter((each) => each.spec !== undefined)) {
    try {
      findFile(spec!);
    } catch (error) {
      errors.push(`planted bug "${bug}", ${spec}: ${error instanceof Error ? error.message : error}`);
    }
  }
}

/** Checks only the patched files, which takes seconds and needs no output of `tsc -b`. */
function checkTypes() {
  const { config }: { config?: { compilerOptions: object } } = ts.readConfigFile(
    join(root, 'tsconfig.base.json'),
    ts.sys.readFile,
  );
  const overrides = { composite: false, declarationMap: false, emitDeclarationOnly: false, types: ['node'] };
  const { options } = ts.convertCompilerOptionsFromJson({ ...config?.compilerOptions, ...overrides }, root);
  const host = ts.createCompilerHost(options);
  host.getCurrentDirectory = () => root;
  host.jsDocParsingMode = ts.JSDocParsingMode.ParseNone;
  host.readFile = (path) => {
    const file = files.get(path);
    return file === undefined ? ts.sys.readFile(path) : applyPatches(file.source, file.patches);
  };
  const program = ts.createProgram([...files.keys()], options, host);
  for (const path of files.keys()) {
    const file = program.getSourceFile(path);
    if (file === undefined) throw new Error(`failed to load ${path}`);
    for (const diagnostic of [...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file)]) {
      const { line } = file.getLineAndCharacterOfPosition(diagnostic.start ?? 0);
      const message = ts.flattenDiagnosticMessageText(diagnostic.messageText, '\n');
      errors.push(
        `${relative(root, path)}:${line + 1} with patches: ${message}\n  ${file.text.split('\n')[line]!.trim()}`,
      );
    }
  }
}

checkSyntax();
checkSpecsExist();
checkTypes();
for (const error of errors) console.error(error);
if (errors.length > 0) console.error('Update the patches: see tools/sim/patches/README.md.');
else console.log(`${PATCHED_BUGS.length} planted bugs apply to ${files.size} files`);
process.exitCode = errors.length === 0 ? 0 : 1;
