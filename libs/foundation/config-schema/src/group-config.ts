import { failure, success, type Result } from '@milena/model';
import { GROUP_CONFIG_KEYS, type SERVER_KEYS } from './config-tables';
import { definitionIn } from './key-definition';
import { parseValue } from './parse-value';
import { serverKey } from './server-config-layers';
import type { ServerConfig } from './typed-config';

type ServerKey = keyof typeof SERVER_KEYS;

/**
 * The broker config that provides the default of a group config, or undefined if there is none. It is the same name
 * with the prefix `group.`, except for `streams.assignor.name`.
 */
export function groupSynonym(key: string): ServerKey | undefined {
  return existing(key === 'streams.assignor.name' ? 'group.streams.assignors' : `group.${key}`);
}

/**
 * Validates the complete configuration of a group. Fails with INVALID_CONFIG, listing unknown configs, invalid values,
 * and values outside the broker's `group.<protocol>.min.*` and `group.<protocol>.max.*` bounds.
 */
export function validateGroupConfig(
  entries: Iterable<readonly [key: string, text: string]>,
  server: ServerConfig,
): Result<void> {
  const messages = [...entries].flatMap(([key, text]) => groupConfigError(key, text, server) ?? []);
  return messages.length === 0 ? success(undefined) : failure('INVALID_CONFIG', messages.join('; '));
}

function groupConfigError(key: string, text: string, server: ServerConfig): string | undefined {
  const definition = definitionIn(GROUP_CONFIG_KEYS, key);
  if (definition === undefined) return `unknown group config ${key}`;
  const parsed = parseValue(definition, text);
  if (!parsed.ok) return `${key} ${parsed.message}`;
  if (key === 'streams.assignor.name') {
    const assignors = server.text('group.streams.assignors') ?? '';
    return assignors.split(',').includes(text.trim()) ? undefined : `${key} must be one of ${assignors}`;
  }
  for (const bound of ['min', 'max'] as const) {
    const boundKey = boundOf(key, bound);
    const limit = boundKey === undefined ? undefined : Number(server.text(boundKey));
    if (limit === undefined || typeof parsed.value !== 'number') continue;
    const isWithin = bound === 'min' ? parsed.value >= limit : parsed.value <= limit;
    if (!isWithin) return `${key} must be ${bound === 'min' ? 'at least' : 'at most'} ${limit} (${boundKey})`;
  }
  return undefined;
}

/**
 * The broker config that bounds a group config, such as `group.consumer.min.session.timeout.ms` for
 * `consumer.session.timeout.ms`.
 */
function boundOf(key: string, bound: 'min' | 'max'): ServerKey | undefined {
  const [protocol = '', ...rest] = key.split('.');
  const what = rest[0] === 'num' ? rest.slice(1) : rest;
  return existing(['group', protocol, bound, ...what].join('.'));
}

function existing(key: string): ServerKey | undefined {
  return serverKey(key) === undefined ? undefined : (key as ServerKey);
}
