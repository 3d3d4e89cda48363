import type { DescMessage, DescMethodUnary, MessageInitShape, MessageShape } from '@bufbuild/protobuf';
import { errorInfo, failure, SCHEMA_TYPES, success, type Failure, type Result } from '@milena/model';
import type { FoundSchema, SchemaSource } from '@milena/platform';
import { SchemaService, SchemaType, type GetSchemaResponse } from '@milena/proto/admin/schema';

/** Calls a method of SchemaService. It resolves within a few seconds, and fails with LISTENER_NOT_FOUND without a registry. */
export type CallSchemaService = <Input extends DescMessage, Output extends DescMessage>(
  method: DescMethodUnary<Input, Output>,
  request: MessageInitShape<Input>,
) => Promise<Result<MessageShape<Output>>>;

/** Creates a source that reads from Milena's own registry by gRPC. */
export function createGrpcSchemaSource(call: CallSchemaService): SchemaSource {
  return async (locator) => {
    if (!('subject' in locator)) {
      const named = 'id' in locator ? { schemaId: locator.id } : { schemaGuid: locator.guid };
      const found = await call(SchemaService.method.getSchema, { ...named, includeImports: true });
      return found.ok ? foundSchema(named.schemaId, found.value) : sourceFailure(found.error);
    }
    const { subject, version } = locator;
    const request = { name: `subjects/${subject}`, ...(version !== 'latest' && { version }), includeImports: true };
    const found = await call(SchemaService.method.getSubjectVersion, request);
    return found.ok ? foundSchema(found.value.version?.schemaId ?? 0, found.value) : sourceFailure(found.error);
  };
}

function foundSchema(
  id: number | undefined,
  { schema, imports }: Pick<GetSchemaResponse, 'schema' | 'imports'>,
): Result<FoundSchema> {
  const type = SCHEMA_TYPES.find((each) => SchemaType[each] === schema?.type);
  if (schema === undefined || type === undefined)
    return failure('INVALID_REQUEST', 'the schema has a format that this version does not know');
  return success({ id, type, text: schema.text, imports: imports.map(({ name, text }) => ({ name, text })) });
}

function sourceFailure({ code, message }: Failure): Result<never> {
  return failure(errorInfo(code).grpcStatus === 'PERMISSION_DENIED' ? 'CLUSTER_AUTHORIZATION_FAILED' : code, message);
}
