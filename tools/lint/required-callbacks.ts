// ESLint rule: methods, callbacks and ports must not be optional. An optional one that no caller supplies, for example
// after a rename, compiles and silently does nothing. Where absence has a meaning, declare the member as required with
// the type `T | undefined`, so that every caller states it.
import type { TSESTree } from '@typescript-eslint/utils';
import ts, { type Type } from 'typescript';
import { typeServices, type RuleContext } from './type-services.ts';

type Property = TSESTree.TSPropertySignature | TSESTree.PropertyDefinition;

const OPTIONS_NAME = /(Options|Ports)$/;

function create(context: RuleContext) {
  const { types, nodes } = typeServices(context);
  const isCallable = (type: Type) => type.getCallSignatures().length > 0;

  /** Whether a type is an interface of this repository with a method. A class is an implementation, not a port. */
  function isPort(type: Type) {
    if ((type.getSymbol()?.flags ?? 0) & ts.SymbolFlags.Class || !type.isClassOrInterface()) return false;
    const isOurs = (type.symbol.declarations ?? []).every(
      (each) => !each.getSourceFile().fileName.includes('/node_modules/'),
    );
    return isOurs && type.getProperties().some((member) => isCallable(types.getTypeOfSymbol(member)));
  }

  function report(member: TSESTree.TSMethodSignature | Property) {
    context.report({ node: member, messageId: 'optional', data: { name: context.sourceCode.getText(member.key) } });
  }

  function checkProperty(member: Property) {
    if (member.typeAnnotation === undefined) return;
    const type = types.getNonNullableType(types.getTypeAtLocation(nodes.get(member.typeAnnotation.typeAnnotation)));
    const owner = member.parent.parent;
    const isInjected = 'id' in owner && owner.id !== null && OPTIONS_NAME.test(context.sourceCode.getText(owner.id));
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
