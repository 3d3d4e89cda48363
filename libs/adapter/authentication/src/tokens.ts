import { readFile } from 'node:fs/promises';
import type { ServerConfig } from '@milena/config-schema';
import type { Logger } from '@milena/platform';
import type { Proven, Unproven } from '@milena/security';

/** Public keys only: with a shared one every broker could make tokens. */
const ALGORITHMS = [...['RS', 'PS', 'ES'].flatMap((kind) => [256, 384, 512].map((bits) => `${kind}${bits}`)), 'EdDSA'];
/** Between two questions to the issuer, whichever keys tokens name. */
const COOLDOWN_MS = 5_000;

/** Whose token it is. Never rejects. */
export type CheckToken = (token: string) => Promise<Proven | Unproven>;

/** Gets a key set; while the issuer is away, the last that it gave. */
function keySource(logger: Logger) {
  let last = '{"keys":[]}';
  return async (url: string, options: RequestInit): Promise<Response> => {
    try {
      const text = await (url.startsWith('file:')
        ? readFile(new URL(url), 'utf8')
        : (await fetch(url, options)).text());
      if (!Array.isArray((JSON.parse(text) as { readonly keys?: unknown }).keys)) throw new Error('it is no key set');
      last = text;
    } catch (error) {
      logger.error('the keys of the issuer of tokens cannot be had', { reason: (error as Error).message });
    }
    return new Response(last);
  };
}

/** Checks JSON Web Tokens by signature, issuer, audience and time, as the `sasl.oauthbearer.*` keys say. */
export async function createTokenCheck(keys: ServerConfig, logger: Logger): Promise<CheckToken> {
  const { createRemoteJWKSet, customFetch, errors, jwtVerify } = await import('jose');
  const keySet = createRemoteJWKSet(new URL(keys.string('sasl.oauthbearer.jwks.endpoint.url') ?? ''), {
    cacheMaxAge: keys.number('sasl.oauthbearer.jwks.endpoint.refresh.ms'),
    cooldownDuration: COOLDOWN_MS,
    [customFetch]: keySource(logger),
  });
  const claim = keys.string('sasl.oauthbearer.sub.claim.name');
  const demands = {
    algorithms: ALGORITHMS,
    issuer: [keys.string('sasl.oauthbearer.expected.issuer') ?? []].flat(),
    audience: [...keys.list('sasl.oauthbearer.expected.audience')],
    clockTolerance: keys.number('sasl.oauthbearer.clock.skew.seconds'),
    requiredClaims: ['exp'],
  };
  return async (token) => {
    try {
      const { [claim]: user, exp = 0 } = (await jwtVerify(token, keySet, demands)).payload;
      if (typeof user !== 'string' || user === '') return { refusal: `the token names nobody in "${claim}"` };
      return { user, expiresAtMs: (exp + demands.clockTolerance) * 1_000 };
    } catch (error) {
      if (error instanceof errors.JWTExpired) return { refusal: 'the token has expired' };
      return { refusal: `the token is not valid: ${(error as Error).message.slice(0, 200)}` };
    }
  };
}
