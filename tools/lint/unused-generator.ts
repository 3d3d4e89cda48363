// ESLint rule: the generator that a call returns must be used. A generator does nothing until it is iterated, so a
// caller that is not updated when a function becomes `Steps` still compiles, and skips the work.
import type { TSESTree } from '@typescript-eslint/utils';
import type { Type } from 'typescript';
import { typeServices, type RuleContext } from './type-services.ts';

function create(context: RuleContext) {
  const { types, nodes } = typeServices(context);
  const isGenerator = (type: Type) => /^(Async)?Generator$/.test(type.getSymbol()?.name ?? '');
  return {
    ':matches(ExpressionStatement, ExpressionStatement > ChainExpression, UnaryExpression[operator="void"]) > CallExpression'(
      call: TSESTree.CallExpression,
    ) {
      const type = types.getTypeAtLocation(nodes.get(call));
      if ((type.isUnion() ? type.types : [type]).some(isGenerator)) context.report({ node: call, messageId: 'unused' });
    },
  };
}

/** The rule, for the `house` plugin in eslint.config.mjs. */
export const unusedGenerator = {
  meta: {
    type: 'problem',
    schema: [],
    messages: { unused: 'This call returns a generator that never runs. Use `yield*`, `runAtOnce` or `runInSlices`.' },
  },
  create,
};
