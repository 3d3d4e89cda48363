import {
  createDelegationToken,
  describeDelegationToken,
  expireDelegationToken,
  renewDelegationToken,
} from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import { ANONYMOUS } from '@milena/security';
import type { ApiHandler } from '../api-handler';

/**
 * The error code that Kafka returns without `delegation.token.secret.key`. An anonymous client gets a different one,
 * because a token represents the principal that requested it.
 */
const disabledErrorCode = ({ principal }: { readonly principal: string }): number =>
  errorCode(principal === ANONYMOUS ? 'DELEGATION_TOKEN_REQUEST_NOT_ALLOWED' : 'DELEGATION_TOKEN_AUTH_DISABLED');
/** Kafka's value for an absent timestamp. */
const NO_TIME = -1;

/** CreateDelegationToken: always rejected, because delegation tokens are not supported. */
export const createDelegationTokenApi: ApiHandler<typeof createDelegationToken> = {
  api: createDelegationToken,
  handle(_request, { connection }) {
    const [principalType = '', principalName = ''] = connection.principal.split(':', 2);
    return {
      errorCode: disabledErrorCode(connection),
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

/** RenewDelegationToken: always rejected, because delegation tokens are not supported. */
export const renewDelegationTokenApi: ApiHandler<typeof renewDelegationToken> = {
  api: renewDelegationToken,
  handle: (_request, { connection }) => ({
    errorCode: disabledErrorCode(connection),
    expiryTimestampMs: NO_TIME,
    throttleTimeMs: 0,
  }),
};

/** ExpireDelegationToken: always rejected, because delegation tokens are not supported. */
export const expireDelegationTokenApi: ApiHandler<typeof expireDelegationToken> = {
  api: expireDelegationToken,
  handle: (_request, { connection }) => ({
    errorCode: disabledErrorCode(connection),
    expiryTimestampMs: NO_TIME,
    throttleTimeMs: 0,
  }),
};

/** DescribeDelegationToken: always rejected, because delegation tokens are not supported. */
export const describeDelegationTokenApi: ApiHandler<typeof describeDelegationToken> = {
  api: describeDelegationToken,
  handle: (_request, { connection }) => ({ errorCode: disabledErrorCode(connection), tokens: [], throttleTimeMs: 0 }),
};
