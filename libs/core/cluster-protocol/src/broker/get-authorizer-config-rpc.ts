import { GetAuthorizerConfigRequestSchema, GetAuthorizerConfigResponseSchema } from '@milena/proto';
import { defineRpc } from '../old-rpc';

interface AuthorizerConfig {
  readonly enabled: boolean;
  readonly superUsers: readonly string[];
  readonly allowsWithoutAcl: boolean;
}

/** Returns the configs of a broker that decide authorization together with the ACLs. */
export const getAuthorizerConfigRpc = defineRpc(
  'broker.v1.AuthorizerService/GetAuthorizerConfig',
  { schema: GetAuthorizerConfigRequestSchema, toWire: (_request: null) => ({}), fromWire: () => null },
  {
    schema: GetAuthorizerConfigResponseSchema,
    toWire: (config: AuthorizerConfig) => ({ ...config, superUsers: [...config.superUsers] }),
    fromWire: ({ enabled, superUsers, allowsWithoutAcl }) => ({ enabled, superUsers, allowsWithoutAcl }),
  },
);
