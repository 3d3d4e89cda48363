import {
  create,
  type DescMessage,
  type DescMethod,
  type MessageInitShape,
  type MessageShape,
  toBinary,
} from '@bufbuild/protobuf';
import { decodeMessage } from './wire-values';

/**
 * One RPC: its method path and the conversion between core values and bytes. Decoders throw MalformedInput if the bytes
 * are not a valid message or contain invalid values.
 */
export interface Rpc<Request, Response> {
  /** Method path: `/package.Service/Method`. */
  readonly method: string;
  encodeRequest(request: Request): Uint8Array;
  decodeRequest(bytes: Uint8Array): Request;
  encodeResponse(response: Response): Uint8Array;
  decodeResponse(bytes: Uint8Array): Response;
}

/** The conversion between a core value and its protobuf message. */
export interface WireForm<Schema extends DescMessage, Core> {
  toWire(core: Core): MessageInitShape<Schema>;
  fromWire(message: MessageShape<Schema>): Core;
}

/** The descriptor of a method, such as `RaftService.method.vote`, with the types of its messages. */
export type Method<Input extends DescMessage, Output extends DescMessage> = Pick<DescMethod, 'name' | 'parent'> & {
  readonly input: Input;
  readonly output: Output;
};

/** Returns the gRPC path of a method: `/package.Service/Method`. */
export function methodPath({ parent, name }: Pick<DescMethod, 'name' | 'parent'>): string {
  return `/${parent.typeName}/${name}`;
}

/** Builds an RPC from the descriptor of a method and the conversions of its request and response. */
export function defineRpc<Input extends DescMessage, Request, Output extends DescMessage, Response>(
  method: Method<Input, Output>,
  request: WireForm<NoInfer<Input>, Request>,
  response: WireForm<NoInfer<Output>, Response>,
): Rpc<Request, Response> {
  const { input, output } = method;
  return {
    method: methodPath(method),
    encodeRequest: (core) => toBinary(input, create(input, request.toWire(core))),
    decodeRequest: (bytes) => request.fromWire(decodeMessage(input, bytes)),
    encodeResponse: (core) => toBinary(output, create(output, response.toWire(core))),
    decodeResponse: (bytes) => response.fromWire(decodeMessage(output, bytes)),
  };
}
