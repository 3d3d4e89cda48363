import { create, toJson, type DescMessage, type DescMethod, type MessageInitShape } from '@bufbuild/protobuf';
import { shellWord } from '@milena/model/untrusted-text';

/** How grpcurl reaches the gateway. */
export interface GrpcTarget {
  /** `host:port` of the gRPC listener. */
  readonly address: string;
  readonly usesTls: boolean;
  /** The user to authenticate as; undefined if the gateway needs no credentials. */
  readonly user: string | undefined;
}

/** Whether a field of a request, or a config key, holds a secret. */
export const isSecretName = (name: string): boolean => /(password|secret|jaas\.config|keystore\.key)$/.test(name);

/**
 * The shell command that sends `request` to `method`. It reads the user's password from `$password`, and a secret in the
 * request from `$secret`. It fails while such a variable is not set.
 */
export function grpcurlCommand(
  method: DescMethod,
  request: MessageInitShape<DescMessage>,
  { address, usesTls, user }: GrpcTarget,
): string {
  const json = toJson(method.input, create(method.input, request), { useProtoFieldName: true });
  // No other value of a request is JSON's null, and only a quote that ends a string can follow a letter.
  const data = JSON.stringify(json, (name, value: unknown) => (isSecretName(name) ? null : value));
  const quotedData = shellWord(data).replace(/(?<=\w)":null(?=[,}])/g, () => `":"'"\${secret:?}"'"`);
  return [
    `grpcurl ${usesTls ? '-cacert ca.crt' : '-plaintext'}`,
    ...(user === undefined
      ? []
      : [`-H "authorization: Basic $(printf %s:%s ${shellWord(user)} "\${password:?}" | base64 -w0)"`]),
    ...(data === '{}' ? [] : [`-d ${quotedData}`]),
    `${shellWord(address)} ${method.parent.typeName}/${method.name}`,
  ].join(' \\\n  ');
}
