import { failure, success, type Result } from '@milena/model';
import { patternProblem } from '@milena/patterns';
import { CLIENT_METRICS_KEYS } from './config-tables';
import { definitionIn } from './key-definition';
import { parseValue } from './parse-value';

/** The client attributes that a subscription's `match` config can select on (KIP-714). */
const MATCHED: ReadonlySet<string> = new Set([
  'client_id',
  'client_instance_id',
  'client_software_name',
  'client_software_version',
  'client_source_address',
  'client_source_port',
]);

/**
 * Validates the complete configuration of a client metrics subscription. As in Kafka, an unknown config or an
 * out-of-range interval is INVALID_REQUEST, and an unparsable value is INVALID_CONFIG.
 */
export function validateClientMetricsConfig(entries: Iterable<readonly [key: string, text: string]>): Result<void> {
  for (const [key, text] of entries) {
    const definition = definitionIn(CLIENT_METRICS_KEYS, key);
    if (definition === undefined) return failure('INVALID_REQUEST', `unknown client metrics config ${key}`);
    const { min: _min, max: _max, ...unbounded } = definition;
    if (!parseValue(unbounded, text).ok) return failure('INVALID_CONFIG', `${key} must be a number`);
    const parsed = parseValue(definition, text);
    if (!parsed.ok) return failure('INVALID_REQUEST', `${key} ${parsed.message}`);
    const bad =
      key === 'match' && Array.isArray(parsed.value) ? parsed.value.find((item) => !isPattern(item)) : undefined;
    if (bad !== undefined)
      return failure(
        'INVALID_CONFIG',
        `invalid client match pattern '${bad}'; expected attribute=regex, such as client_id=a.*`,
      );
  }
  return success(undefined);
}

function isPattern(item: string): boolean {
  const [name = '', pattern, ...more] = item.split('=');
  if (!MATCHED.has(name.trim()) || pattern === undefined || more.length > 0) return false;
  return patternProblem(pattern) === undefined;
}
