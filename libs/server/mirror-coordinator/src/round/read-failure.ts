import { failure, type Failure, type Result } from '@milena/model';

/** The error for ACLs or quotas that the source did not return. Kafka's message for a denial is a dump of the request. */
export function readFailure(what: string, operation: string, { code, message }: Failure): Result<never> {
  const reason =
    code === 'CLUSTER_AUTHORIZATION_FAILED' ? `the link's user needs ${operation} on the cluster` : message;
  return failure(code, `Cannot read the ${what} of the source: ${reason}`);
}
