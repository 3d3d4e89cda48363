import { create, toBinary, type DescMessage, type MessageInitShape, type MessageShape } from '@bufbuild/protobuf';
import { invariant, success, type Result } from '@milena/model';
import type { CallContext, ServiceHost } from '@milena/platform';
import {
  decodeMessage,
  methodPath,
  type Input,
  type Output,
  type TypedService,
  type UnaryNames,
} from '../typed-service';

/** The handlers of a service's unary methods, keyed by the methods' TypeScript names. */
export type UnaryHandlers<S extends TypedService> = {
  readonly [Name in UnaryNames<S>]: (
    request: MessageShape<Input<S, Name>>,
    context: CallContext,
  ) => Promise<Result<MessageInitShape<Output<S, Name>>>>;
};

type AnyHandler = (request: unknown, context: CallContext) => Promise<Result<MessageInitShape<DescMessage>>>;

/** Registers the unary methods of a service. Streams are registered by path, because their bytes pass through. */
export function serveUnary<S extends TypedService>(host: ServiceHost, service: S, handlers: UnaryHandlers<S>): void {
  for (const [name, handle] of Object.entries<AnyHandler>(handlers as Readonly<Record<string, AnyHandler>>)) {
    const method = service.method[name];
    invariant(method?.methodKind === 'unary', 'a handler belongs to a unary method of the service', {
      service: service.typeName,
      name,
    });
    host.unary(methodPath(method), async (request, context) => {
      const outcome = await handle(decodeMessage(method.input, request), context);
      return outcome.ok ? success(toBinary(method.output, create(method.output, outcome.value))) : outcome;
    });
  }
}
