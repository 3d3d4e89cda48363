// Users paste suggested commands into a shell, and clients choose the names in them. Every text that a template inserts
// into a command must therefore pass through `shellWord`.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';

const ROOT = join(__dirname, '..', '..');

/** The start of a command, or of an option that a sentence suggests. */
const START =
  /(?:^|[\s`'(])(?:milena [a-z]|kafka-[a-z-]+\.sh -|kcat -|grpcurl -|curl -|zkCli\.sh -|(?:add|pass|use|with|run) --[a-z])/;
/** Text that ends within a command: no punctuation or word of a sentence has followed its start. */
const IN_COMMAND = new RegExp(`${START.source}(?:(?![\`;,\\n)]|[.:'] | (?:to|at|and|or|with|is|has) )[^])*$`);
/** Constants, placeholders such as `ID`, and the names that this code base gives to numbers and times. */
const NOT_TEXT = /^([A-Z_]+|placeholder|timeText|nodeId|brokerId|partition|factor|\w+Count|\w+Offset)$/;

/** The value of the nearest `const` of this name. */
function valueOf(name: ts.Identifier): ts.Expression | undefined {
  for (let scope: ts.Node | undefined = name.parent; scope !== undefined; scope = scope.parent) {
    if (!ts.isBlock(scope) && !ts.isSourceFile(scope)) continue;
    const declarations = scope.statements
      .filter(ts.isVariableStatement)
      .flatMap((each) => each.declarationList.declarations);
    const found = declarations.find((each) => each.name.getText() === name.text);
    if (found !== undefined) return found.initializer;
  }
  return undefined;
}

function isQuoted(node: ts.Node | undefined): boolean {
  if (node === undefined) return false;
  if (ts.isLiteralExpression(node)) return true;
  if (ts.isConditionalExpression(node)) return isQuoted(node.whenTrue) && isQuoted(node.whenFalse);
  if (ts.isTemplateExpression(node)) return node.templateSpans.every(({ expression }) => isQuoted(expression));
  if (ts.isIdentifier(node)) return node.text === 'shellWord' || NOT_TEXT.test(node.text) || isQuoted(valueOf(node));
  if (ts.isPropertyAccessExpression(node)) return NOT_TEXT.test(node.name.text);
  if (ts.isArrowFunction(node)) return isQuoted(node.body);
  if (!ts.isCallExpression(node)) return false;
  const callee = node.expression;
  if (!ts.isPropertyAccessExpression(callee)) return isQuoted(callee);
  return callee.name.text === 'join'
    ? isQuoted(callee.expression)
    : callee.name.text === 'map' && isQuoted(node.arguments[0]);
}

function unquotedIn(path: string, text: string): string[] {
  const found: string[] = [];
  function visit(node: ts.Node): void {
    ts.forEachChild(node, visit);
    if (!ts.isTemplateExpression(node)) return;
    let before = node.head.text;
    for (const { expression, literal } of node.templateSpans) {
      if (IN_COMMAND.test(before) && !isQuoted(expression)) found.push(`${path}: ${expression.getText()}`);
      before += `X${literal.text}`;
    }
  }
  const mayHaveOne = text.split('\n').some((line) => line.includes('${') && START.test(line));
  if (mayHaveOne) visit(ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true));
  return found;
}

it.each([
  ['`run milena group describe ${group}`', 1],
  ["`run milena group delete ${groups.join(' ')}`", 1],
  ['`run milena broker maintenance ${brokerId} --reason ${reason}`', 1],
  ['`to use it, pass --profile ${name}`', 1],
  ['`run milena group describe ${shellWord(group)} to see ${group}`', 0],
  ["`run milena group delete ${groups.map(shellWord).join(' ')}; ${group} is empty`", 0],
])('finds the unquoted texts of %s', (code, count) => {
  expect(unquotedIn('sample.ts', code)).toHaveLength(count);
});

it('finds no unquoted text in a suggested command', () => {
  const paths = globSync(['apps/*/src/**/*.{ts,tsx}', 'libs/*/*/src/**/*.ts'], { cwd: ROOT });
  const product = paths.filter((path) => !/\.spec\.tsx?$|\/(testing|gen)\/|^libs\/harness\//.test(path));
  expect(product.flatMap((path) => unquotedIn(path, readFileSync(join(ROOT, path), 'utf8')))).toEqual([]);
});
