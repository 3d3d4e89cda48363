import {
  createDelegationToken,
  describeDelegationToken,
  expireDelegationToken,
  renewDelegationToken,
} from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import { ANONYMOUS } from '@milena/security';
import type { ApiHandler } from '../api-handler';

/** As a Kafka without `delegation.token.secret.key` answers; a token stands for whoever asked for it, so never for a stranger. */
const refused = ({ principal }: { readonly principal: string }): number =>
  errorCode(principal === ANONYMOUS ? 'DELEGATION_TOKEN_REQUEST_NOT_ALLOWED' : 'DELEGATION_TOKEN_AUTH_DISABLED');
/** Kafka's word for a time that there is not. */
const NO_TIME = -1;

/** CreateDelegationToken. */
export const createDelegationTokenApi: ApiHandler<typeof createDelegationToken> = {
  api: createDelegationToken,
  handle(_request, { connection }) {
    const [principalType = '', principalName = ''] = connection.principal.split(':', 2);
    return {
      errorCode: refused(connection),
      principalType,
      principalName,
      tokenRequesterPrincipalType: principalType,
      tokenRequesterPrincipalName: principalName,
      issueTimestampMs: NO_TIME,
      expiryTimestampMs: NO_TIME,
      maxTimestampMs: NO_TIME,
      tokenId: '',
      hmac: Buffer.alloc(0),
      throttleTimeMs: 0,
    };
  },
};

/** RenewDelegationToken. */
export const renewDelegationTokenApi: ApiHandler<typeof renewDelegationToken> = {
  api: renewDelegationToken,
  handle: (_request, { connection }) => ({
    errorCode: refused(connection),
    expiryTimestampMs: NO_TIME,
    throttleTimeMs: 0,
  }),
};

/** ExpireDelegationToken. */
export const expireDelegationTokenApi: ApiHandler<typeof expireDelegationToken> = {
  api: expireDelegationToken,
  handle: (_request, { connection }) => ({
    errorCode: refused(connection),
    expiryTimestampMs: NO_TIME,
    throttleTimeMs: 0,
  }),
};

/** DescribeDelegationToken. */
export const describeDelegationTokenApi: ApiHandler<typeof describeDelegationToken> = {
  api: describeDelegationToken,
  handle: (_request, { connection }) => ({ errorCode: refused(connection), tokens: [], throttleTimeMs: 0 }),
};
