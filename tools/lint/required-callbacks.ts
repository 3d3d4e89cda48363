// ESLint rule: methods, callbacks and ports must not be optional. An optional one that no caller supplies, for example
// after a rename, compiles and silently does nothing. Where absence has a meaning, declare the member as required with
// the type `T | undefined`, so that every caller states it.
const OPTIONS_NAME = /(Options|Ports)$/;

function create(context) {
  const { program, esTreeNodeToTSNodeMap: nodes } = context.sourceCode.parserServices;
  const types = program.getTypeChecker();
  const isCallable = (type) => type.getCallSignatures().length > 0;

  /** Whether a type is an interface of this repository with a method. A class is an implementation, not a port. */
  function isPort(type) {
    if (!type.isClassOrInterface() || type.isClass()) return false;
    const isOurs = type.symbol.declarations.every((each) => !each.getSourceFile().fileName.includes('/node_modules/'));
    return isOurs && type.getProperties().some((member) => isCallable(types.getTypeOfSymbol(member)));
  }

  function report(member) {
    context.report({ node: member, messageId: 'optional', data: { name: context.sourceCode.getText(member.key) } });
  }

  function checkProperty(member) {
    if (member.typeAnnotation === undefined) return;
    const type = types.getNonNullableType(types.getTypeAtLocation(nodes.get(member.typeAnnotation.typeAnnotation)));
    const isInjected = OPTIONS_NAME.test(member.parent.parent.id?.name ?? '');
    if (isCallable(type) || (isInjected && isPort(type))) report(member);
  }

  return {
    ':matches(TSMethodSignature, MethodDefinition, TSAbstractMethodDefinition)[optional=true]': report,
    ':matches(TSPropertySignature, PropertyDefinition, TSAbstractPropertyDefinition)[optional=true]': checkProperty,
  };
}

/** The rule, for the `house` plugin in eslint.config.mjs. */
export const requiredCallbacks = {
  meta: {
    type: 'problem',
    schema: [],
    messages: { optional: '`{{name}}` must be required. Callers pass an explicit no-op, or `undefined`.' },
  },
  create,
};
