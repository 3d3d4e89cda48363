import { create, toBinary, type DescMethod } from '@bufbuild/protobuf';
import { createRequestValidator, type AdminCaller, type UnaryMethod } from '@milena/admin-api';
import { registryRpcs, type Plain } from '@milena/cluster-protocol';
import { failure, invariant, success, type Result } from '@milena/model';
import type { ServiceHost } from '@milena/platform';
import { SchemaService } from '@milena/proto/admin/schema';
import type { GetStatusResponse } from '@milena/proto/registry/registry';
import type { SchemaRegistryServer } from '../schema-registry-server';
import { decodeRequest } from './decode-request';
import { schemaHandlers } from './schema-service';

export interface ServeGrpcOptions {
  /** The GRPC listener. It must authenticate users, and admit only the roles of `SERVICE_CALLERS` to RegistryService. */
  readonly host: ServiceHost;
  readonly server: SchemaRegistryServer;
  /** Returns the part of the status that the process knows. */
  readonly status: () => Pick<Plain<GetStatusResponse>, 'notReadyReason' | 'topic' | 'replicationFactor'>;
}

/** Serves SchemaService to users, and RegistryService to other services. Call it before the listener starts. */
export function serveGrpc({ host, server, status }: ServeGrpcOptions): void {
  const handlers = schemaHandlers(server.operations);
  const validate = createRequestValidator();

  async function call(
    { localName, input, output }: DescMethod,
    bytes: Uint8Array,
    caller: AdminCaller,
  ): Promise<Result<Uint8Array>> {
    const request = decodeRequest(input, bytes);
    if (!request.ok) return request;
    const valid = validate(input, request.value);
    if (!valid.ok) return valid;
    // The descriptor's values match its types, but the compiler cannot prove that.
    const handle = handlers[localName as keyof typeof handlers] as UnaryMethod<AdminCaller>['handle'];
    const response = await handle(request.value, caller);
    return response.ok ? success(toBinary(output, create(output, response.value))) : response;
  }

  for (const method of SchemaService.methods) {
    host.unary(`/${SchemaService.typeName}/${method.name}`, (bytes, { principal, peer, trace }) => {
      invariant(principal !== undefined, 'the caller must be authenticated before the call is handled');
      return call(method, bytes, { principal, remoteAddress: peer, trace });
    });
  }
  const { forward, getStatus, listSchemaIds } = registryRpcs;
  host.unary(getStatus.method, () =>
    Promise.resolve(success(getStatus.encodeResponse({ ...status(), ...server.topicStatus() }))),
  );
  host.unary(listSchemaIds.method, async (bytes) => {
    const lists = await server.schemaIds(listSchemaIds.decodeRequest(bytes).subjects);
    return lists.ok ? success(listSchemaIds.encodeResponse({ subjects: lists.value })) : lists;
  });
  host.unary(forward.method, async (bytes, { trace }) => {
    const { principal, remoteAddress, method: name, request } = forward.decodeRequest(bytes);
    const method = SchemaService.methods.find((each) => each.name === name);
    if (method === undefined)
      return failure(
        'UNSUPPORTED_VERSION',
        `the schema registry runs a version that does not have ${name.slice(0, 100)}`,
      );
    const response = await call(method, request, { principal, remoteAddress, trace });
    return response.ok ? success(forward.encodeResponse({ response: response.value })) : response;
  });
}
