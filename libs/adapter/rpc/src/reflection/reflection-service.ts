import { create, toBinary, type MessageInitShape } from '@bufbuild/protobuf';
import { status } from '@grpc/grpc-js';
import type { StreamAcceptor } from '@milena/platform';
import {
  ServerReflection,
  ServerReflectionRequestSchema,
  ServerReflectionResponseSchema,
  type ServerReflectionRequest,
} from '@milena/proto/grpc/reflection/v1/reflection';
import { ServerReflection as ServerReflectionAlpha } from '@milena/proto/grpc/reflection/v1alpha/reflection';
import { readServiceDescriptors, type ServiceDescriptors } from './service-descriptors';
import { decodeOpenRequest, methodPath } from '../typed-service';

type ReflectionResponse = MessageInitShape<typeof ServerReflectionResponseSchema>['messageResponse'];

const SERVICES = [ServerReflection, ServerReflectionAlpha];

/** Method paths of both versions of the reflection service, which have identical messages. */
export const REFLECTION_METHODS: readonly string[] = SERVICES.map(({ method }) =>
  methodPath(method.serverReflectionInfo),
);

/**
 * Serves reflection (grpc.reflection.v1 and v1alpha) for `services` from the protobuf compiler's descriptors. The
 * descriptors that other libraries build at run time break strict clients on maps and well-known types.
 */
export function createReflection(services: readonly string[]): StreamAcceptor {
  const listed = [...services, ...SERVICES.map(({ typeName }) => typeName)].sort();
  let descriptors: ServiceDescriptors | undefined;
  return (stream) => ({
    onMessage(bytes) {
      const request = decodeOpenRequest(ServerReflectionRequestSchema, bytes);
      descriptors ??= readServiceDescriptors();
      stream.send(encode(request, responseTo(request, descriptors, listed)));
    },
    onClosed: () => stream.end(),
  });
}

function encode(request: ServerReflectionRequest, messageResponse: ReflectionResponse): Uint8Array {
  const response = { validHost: request.host, originalRequest: request, ...(messageResponse && { messageResponse }) };
  return toBinary(ServerReflectionResponseSchema, create(ServerReflectionResponseSchema, response));
}

function responseTo(
  { messageRequest: { case: kind, value } }: ServerReflectionRequest,
  descriptors: ServiceDescriptors,
  services: readonly string[],
): ReflectionResponse {
  switch (kind) {
    case 'listServices':
      return { case: 'listServicesResponse', value: { service: services.map((name) => ({ name })) } };
    case 'fileByFilename':
      return files(descriptors.fileByName(value), value);
    case 'fileContainingSymbol':
      return files(descriptors.fileBySymbol(value), value);
    case 'fileContainingExtension':
      return files(
        descriptors.fileByExtension(value.containingType, value.extensionNumber),
        `extension ${value.extensionNumber} of ${value.containingType}`,
      );
    case 'allExtensionNumbersOfType':
      if (!descriptors.hasMessage(value)) return errorResponse(status.NOT_FOUND, `${value} was not found`);
      return { case: 'allExtensionNumbersResponse', value: { baseTypeName: value } };
    case undefined:
      return errorResponse(status.INVALID_ARGUMENT, 'unknown type of reflection request');
  }
}

function files(fileDescriptorProto: readonly Uint8Array[] | undefined, what: string): ReflectionResponse {
  if (fileDescriptorProto === undefined) return errorResponse(status.NOT_FOUND, `${what} was not found`);
  return { case: 'fileDescriptorResponse', value: { fileDescriptorProto: [...fileDescriptorProto] } };
}

function errorResponse(errorCode: status, errorMessage: string): ReflectionResponse {
  return { case: 'errorResponse', value: { errorCode, errorMessage } };
}
