import type { TSESLint } from '@typescript-eslint/utils';

export type RuleContext = Readonly<TSESLint.RuleContext<string, []>>;

/** The type checker of the linted file, and the map to its nodes. Throws if ESLint runs without type information. */
export function typeServices({ sourceCode }: RuleContext) {
  const { program, esTreeNodeToTSNodeMap: nodes } = sourceCode.parserServices ?? {};
  if (!program || nodes === undefined) throw new Error('the house rules need type information');
  return { types: program.getTypeChecker(), nodes };
}
