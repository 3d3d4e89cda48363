import type { DescMessage, DescMethod, DescService, MessageInitShape, MessageShape } from '@bufbuild/protobuf';
import { invariant, type Result } from '@milena/model';
import type { TraceContext } from '@milena/platform';
import type { Access } from '@milena/security';
import { tooManyElements } from './request-limits';

/** Who calls. */
export interface AdminCaller {
  /** On whose behalf it is made, in Kafka's text form. */
  readonly principal: string;
  /** `host:port`. */
  readonly remoteAddress: string;
  /** The span of the call; undefined when nothing is traced. */
  readonly trace?: TraceContext;
}

/** What a handler knows of a call besides its request. */
export interface AdminCall extends AdminCaller {
  readonly access: Access;
}

/** One unary method of the admin API, whatever it is called over. */
export interface AdminMethod<Call = AdminCall> {
  readonly method: DescMethod & { readonly methodKind: 'unary' };
  /** Answers a request of the method's input type with fields of its output type. Never rejects for what a caller sent. */
  answer(request: MessageShape<DescMessage>, call: Call): Promise<Result<MessageInitShape<DescMessage>>>;
}

/** A service descriptor as protoc-gen-es writes it: its methods are known by name. */
export type AdminServiceDescriptor = Omit<DescService, 'method'> & {
  readonly method: Readonly<Record<string, DescMethod>>;
};

/** What the handler of a method is asked. */
export type AdminRequest<S extends AdminServiceDescriptor, Name extends keyof S['method']> = MessageShape<
  S['method'][Name]['input']
>;
type Response<S extends AdminServiceDescriptor, Name extends keyof S['method']> = MessageInitShape<
  S['method'][Name]['output']
>;

/** What the handler of a method answers. */
export type AdminAnswer<S extends AdminServiceDescriptor, Name extends keyof S['method']> = Promise<
  Result<Response<S, Name>>
>;

/** A handler for every method of a service, by the methods' names in TypeScript. */
export type AdminHandlers<S extends AdminServiceDescriptor> = {
  readonly [Name in keyof S['method']]: (request: AdminRequest<S, Name>, call: AdminCall) => AdminAnswer<S, Name>;
};

/** The methods of a service with their handlers. */
export function adminMethods<S extends AdminServiceDescriptor>(
  service: S,
  handlers: AdminHandlers<S>,
): readonly AdminMethod[] {
  return Object.entries(service.method).map(([name, method]) => {
    invariant(isUnary(method), 'the admin API has unary methods only', { service: service.typeName, name });
    // The descriptor's types and its values say the same; only the compiler cannot see it.
    const answer = handlers[name as keyof S['method']] as unknown as AdminMethod['answer'];
    return {
      method,
      answer: async (request, call) => tooManyElements(method.input, request) ?? (await answer(request, call)),
    };
  });
}

function isUnary(method: DescMethod): method is AdminMethod['method'] {
  return method.methodKind === 'unary';
}
