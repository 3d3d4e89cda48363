// ESLint rule: the generator that a call returns must be used. A generator does nothing until it is iterated, so a
// caller that is not updated when a function becomes `Steps` still compiles, and skips the work.
function create(context) {
  const { program, esTreeNodeToTSNodeMap: nodes } = context.sourceCode.parserServices;
  const types = program.getTypeChecker();
  const isGenerator = (type) => /^(Async)?Generator$/.test(type.getSymbol()?.name ?? '');
  return {
    ':matches(ExpressionStatement, ExpressionStatement > ChainExpression, UnaryExpression[operator="void"]) > CallExpression'(
      call,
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
