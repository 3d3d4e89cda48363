// ESLint rule: the result of a call that can be rejected must be checked. That applies to a function that returns a
// Result (or any type with an `ok: false` variant), and to one named `offer*` or `try*` that returns a value. Dropping
// the result, voiding it, or returning it from a void callback counts as ignoring it.
import type { TSESTree } from '@typescript-eslint/utils';
import type { Type } from 'typescript';
import { typeServices, type RuleContext } from './type-services.ts';

const REJECTING_NAME = /^(offer|try)([A-Z]|$)/;

/** The call behind `await`, `?.` and `void`, if that is what an expression is. */
function callOf(node: TSESTree.Node): TSESTree.CallExpression | undefined {
  if (node.type === 'CallExpression') return node;
  if (node.type === 'ChainExpression') return callOf(node.expression);
  if (node.type === 'AwaitExpression' || (node.type === 'UnaryExpression' && node.operator === 'void')) {
    return callOf(node.argument);
  }
  return undefined;
}

function nameOf({ callee }: TSESTree.CallExpression) {
  const named = callee.type === 'MemberExpression' ? callee.property : callee;
  return 'name' in named ? named.name : '';
}

function create(context: RuleContext) {
  const { types, nodes } = typeServices(context);
  const text = (type: Type) => types.typeToString(type);
  const shapesOf = (type: Type) => (type.isUnion() ? type.types : [type]);
  const isFailure = (type: Type) => {
    const ok = type.getProperty('ok');
    return ok !== undefined && text(types.getTypeOfSymbol(ok)) === 'false';
  };

  function mayReject(call: TSESTree.CallExpression) {
    const type = types.getTypeAtLocation(nodes.get(call));
    const shapes = shapesOf(types.getAwaitedType(type) ?? type);
    return (
      shapes.some(isFailure) || (REJECTING_NAME.test(nameOf(call)) && !shapes.every((each) => text(each) === 'void'))
    );
  }

  function check(expression: TSESTree.Node) {
    const call = callOf(expression);
    if (call !== undefined && mayReject(call)) {
      context.report({ node: call, messageId: 'ignored', data: { name: nameOf(call) } });
    }
  }

  /** Whether an arrow function is passed where its return value is discarded. */
  function isResultUnused(arrow: TSESTree.ArrowFunctionExpression) {
    const signatures = types.getContextualType(nodes.get(arrow))?.getCallSignatures() ?? [];
    return signatures.length > 0 && signatures.every((each) => text(each.getReturnType()) === 'void');
  }

  return {
    ExpressionStatement: ({ expression }: TSESTree.ExpressionStatement) => check(expression),
    'UnaryExpression[operator="void"]'(node: TSESTree.UnaryExpression) {
      if (node.parent.type !== 'ExpressionStatement') check(node);
    },
    'ArrowFunctionExpression[body.type!="BlockStatement"]'(arrow: TSESTree.ArrowFunctionExpression) {
      if (arrow.body.type !== 'UnaryExpression' && isResultUnused(arrow)) check(arrow.body);
    },
  };
}

/** The rule, for the `house` plugin in eslint.config.mjs. */
export const uncheckedResult = {
  meta: {
    type: 'problem',
    schema: [],
    messages: { ignored: '`{{name}}` may reject: check its return value.' },
  },
  create,
};
