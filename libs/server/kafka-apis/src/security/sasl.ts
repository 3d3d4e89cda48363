import { saslAuthenticate, saslHandshake } from '@milena/kafka-protocol';
import { failure } from '@milena/model';
import type { ApiHandler } from '../api-handler';
import { errorFields } from '../error-fields';

const NO_SASL = failure('ILLEGAL_SASL_STATE', 'this listener does not use SASL');

/**
 * SaslHandshake: selects the mechanism and starts authentication. As in Kafka, a listener without SASL lists no
 * mechanisms.
 */
export const saslHandshakeApi: ApiHandler<typeof saslHandshake> = {
  api: saslHandshake,
  handle: ({ mechanism }, { sasl, apiVersion }) => ({
    errorCode: errorFields(sasl?.handshake(mechanism, apiVersion) ?? NO_SASL).errorCode,
    mechanisms: sasl?.logins.mechanisms ?? [],
  }),
};

/** SaslAuthenticate: processes one message of the SASL exchange. */
export const saslAuthenticateApi: ApiHandler<typeof saslAuthenticate> = {
  api: saslAuthenticate,
  async handle({ authBytes }, { sasl }) {
    const step = (await sasl?.step(authBytes)) ?? NO_SASL;
    return { ...errorFields(step), ...(step.ok ? step.value : { authBytes: Buffer.alloc(0) }) };
  },
};
