import type { SecureContextOptions } from 'node:tls';
import type { ServerConfig } from '@milena/config-schema';
import type { Logger } from '@milena/platform';
import type { SaslSuccess, SaslFailure } from '@milena/security';
import { loggedUrl, readJwks } from './read-jwks';

/** Accepted JWT signature algorithms. Asymmetric only: with a shared key, every broker could issue tokens. */
const ALGORITHMS = [...['RS', 'PS', 'ES'].flatMap((kind) => [256, 384, 512].map((bits) => `${kind}${bits}`)), 'EdDSA'];
/** Minimum time between two JWKS requests, even if tokens name unknown key ids. */
const COOLDOWN_MS = 5_000;

/** Validates a JWT and resolves to its user or to the reason it is invalid. Never rejects. */
export type CheckToken = (token: string) => Promise<SaslSuccess | SaslFailure>;

/** Returns the TLS options for the next request to the JWKS endpoint. */
export type JwksTls = () => SecureContextOptions;

/** Creates a function that fetches the JWKS. If a fetch fails, the function returns the last JWKS that it fetched. */
function createJwksFetcher(tls: JwksTls, logger: Logger) {
  let last = '{"keys":[]}';
  return async (address: string, { signal }: { readonly signal: AbortSignal }): Promise<Response> => {
    const url = new URL(address);
    try {
      last = await readJwks(url, { ...tls(), signal });
    } catch (error) {
      logger.error('failed to fetch JWKS; validating tokens with the last fetched keys, if any', {
        url: loggedUrl(url),
        reason: (error as Error).message,
      });
    }
    return new Response(last);
  };
}

/** Creates a JWT validator that checks signature, issuer, audience and expiry as configured by `sasl.oauthbearer.*`. */
export async function createTokenCheck(keys: ServerConfig, tls: JwksTls, logger: Logger): Promise<CheckToken> {
  const { createRemoteJWKSet, customFetch, errors, jwtVerify } = await import('jose');
  const keySet = createRemoteJWKSet(new URL(keys.string('sasl.oauthbearer.jwks.endpoint.url') ?? ''), {
    cacheMaxAge: keys.number('sasl.oauthbearer.jwks.endpoint.refresh.ms'),
    cooldownDuration: COOLDOWN_MS,
    [customFetch]: createJwksFetcher(tls, logger),
  });
  const claim = keys.string('sasl.oauthbearer.sub.claim.name');
  const audience = [...keys.list('sasl.oauthbearer.expected.audience')];
  const acceptsAnyAudience = audience.length === 0 && keys.boolean('sasl.oauthbearer.allow.unverified.audience');
  const demands = {
    algorithms: ALGORITHMS,
    issuer: [keys.string('sasl.oauthbearer.expected.issuer') ?? []].flat(),
    ...(!acceptsAnyAudience && { audience }),
    clockTolerance: keys.number('sasl.oauthbearer.clock.skew.seconds'),
    requiredClaims: ['exp'],
  };
  return async (token) => {
    try {
      const { [claim]: user, exp = 0 } = (await jwtVerify(token, keySet, demands)).payload;
      if (typeof user !== 'string' || user === '')
        return { rejection: `the token has no user name in claim "${claim}"` };
      return { user, expiresAtMs: (exp + demands.clockTolerance) * 1_000 };
    } catch (error) {
      if (error instanceof errors.JWTExpired) return { rejection: 'the token has expired' };
      return { rejection: `the token is not valid: ${(error as Error).message.slice(0, 200)}` };
    }
  };
}
