// Finds the mutations of a source file and compiles all of them into it, each behind a switch (mutant schemata).
import ts from 'typescript';

export interface Mutant {
  id: number;
  path: string;
  line: number;
  /** The name without the number that tells it from its namesakes. */
  base: string;
  /** Has no line number, so that it survives unrelated edits. */
  name: string;
}

type Change = [description: string, text: string];

const OPERATORS: Record<string, string> = {
  '<': '<=',
  '<=': '<',
  '>': '>=',
  '>=': '>',
  '===': '!==',
  '!==': '===',
  '&&': '||',
  '||': '&&',
  '+': '-',
  '-': '+',
  '+=': '-=',
  '-=': '+=',
  '*': '/',
  '/': '*',
};
const OPPOSITES: [string, string][] = [
  ['min', 'max'],
  ['some', 'every'],
  ['find', 'findLast'],
];
const METHODS = new Map(
  OPPOSITES.flatMap(([one, other]): [string, string][] => [
    [one, other],
    [other, one],
  ]),
);
const FUNCTIONS = new Map([
  ['minOffset', 'Math.max'],
  ['maxOffset', 'Math.min'],
]);

const operatorOf = (node: ts.Node) => (ts.isBinaryExpression(node) ? node.operatorToken.getText() : '');
const oneLine = (text: string) => text.replaceAll(/\s+/g, ' ');

/** The replacements for an expression. */
function changesOf(node: ts.Node) {
  return [...changesOfOperation(node), ...constantsFor(node).map((constant): Change => [constant, constant])];
}

function changesOfOperation(node: ts.Node): Change[] {
  const other = OPERATORS[operatorOf(node)];
  if (other !== undefined && ts.isBinaryExpression(node))
    return [[other, `(${node.left.getText()}) ${other} (${node.right.getText()})`]];
  if (ts.isPrefixUnaryExpression(node) && node.operator === ts.SyntaxKind.ExclamationToken) {
    return [['without !', `!${node.getText()}`]];
  }
  if (!ts.isCallExpression(node)) return [];
  const isMethod = ts.isPropertyAccessExpression(node.expression);
  const name = isMethod ? node.expression.name : node.expression;
  const opposite = (isMethod ? METHODS : FUNCTIONS).get(name.getText());
  if (opposite === undefined) return [];
  const { text } = node.getSourceFile();
  return [[opposite, text.slice(node.getStart(), name.getStart()) + opposite + text.slice(name.end, node.end)]];
}

/** Constants that make a condition always true or always false, or make one of its operands irrelevant. */
function constantsFor(node: ts.Node) {
  const { parent, kind } = node;
  if (kind === ts.SyntaxKind.TrueKeyword) return ['false'];
  if (kind === ts.SyntaxKind.FalseKeyword) return ['true'];
  if (ts.isIfStatement(parent) && parent.expression === node) return ['true', 'false'];
  if (ts.isConditionalExpression(parent) && parent.condition === node) return ['true', 'false'];
  if (!ts.isBinaryExpression(parent)) return [];
  const neutral = { '&&': 'true', '||': 'false' }[operatorOf(parent)];
  const isPart = node !== parent.operatorToken && operatorOf(node) !== operatorOf(parent);
  return neutral !== undefined && isPart ? [neutral] : [];
}

/** Code that is not mutated: types, module constants, assertions and logging. */
function isLeftAlone(node: ts.Node) {
  if (ts.isTypeNode(node) || (ts.isVariableStatement(node) && ts.isSourceFile(node.parent))) return true;
  return ts.isCallExpression(node) && /^invariant$|\blogger\.\w+$/.test(node.expression.getText());
}

/**
 * Returns the file's text in which mutant n is active while `isMutant(n)` is true. Appends the mutants to `mutants`.
 */
export function withMutants({ path, text }: { path: string; text: string }, mutants: Mutant[]) {
  const file = ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true);

  function add(node: ts.Node, change: string) {
    const isOwner = (each: ts.Node): each is ts.SignatureDeclaration | ts.ClassDeclaration =>
      (ts.isFunctionLike(each) && each.name !== undefined) || ts.isClassDeclaration(each);
    const owner = ts.findAncestor(node, isOwner)?.name?.getText();
    const base = `${path.split('/').at(-1)} ${owner}: ${oneLine(node.getText()).slice(0, 90).trim()} -> ${change}`;
    const namesakes = mutants.filter((each) => each.base === base).length;
    const line = file.getLineAndCharacterOfPosition(node.getStart()).line + 1;
    const name = namesakes === 0 ? base : `${base} (${namesakes + 1})`;
    return mutants.push({ id: mutants.length, path, line, base, name }) - 1;
  }

  function rewrite(node: ts.Node): string {
    if (isLeftAlone(node)) return node.getText();
    const switches = changesOf(node).map(([change, code]) => `isMutant(${add(node, change)}) ? (${code}) : `);
    let written = '';
    let position = node.getStart();
    ts.forEachChild(node, (child) => {
      written += text.slice(position, child.getStart()) + rewrite(child);
      position = child.end;
    });
    written += text.slice(position, node.end);
    return switches.length === 0 ? written : `(${switches.join('')}(${written}))`;
  }

  return file.statements.map(rewrite).join('\n');
}
