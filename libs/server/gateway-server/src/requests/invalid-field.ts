import type { DescEnum } from '@bufbuild/protobuf';
import { failure, type ErrorName, type Failure } from '@milena/model';

/** Returns the error for an invalid request field. `code` is INVALID_REQUEST unless Kafka has a more specific error. */
export function invalidField(
  field: string,
  description: string,
  code: ErrorName = 'INVALID_REQUEST',
): { readonly ok: false; readonly error: Failure } {
  return failure(code, `${field}: ${description}`, { violations: [{ field, description }] });
}

/** Returns the error for an enum field with an unspecified or unknown value. It lists the values as a caller types them. */
export function invalidEnum(field: string, { values }: DescEnum): ReturnType<typeof invalidField> {
  const names = values.filter(({ number }) => number !== 0).map(({ name }) => name);
  return invalidField(field, `must be one of ${names.join(', ')}`);
}
