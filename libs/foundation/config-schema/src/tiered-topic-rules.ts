import type { TopicConfig } from './typed-config';

/** The value of `local.retention.*` that stands for the total retention. */
const AS_TOTAL = -2;
const UNITS = ['bytes', 'ms'] as const;

type Unit = (typeof UNITS)[number];

/**
 * The reason why the retention and the upload lag of a tiered topic contradict each other, in Kafka's words; undefined
 * if they do not.
 */
export function tieredRetentionError(config: TopicConfig): string | undefined {
  const errors = [localLimitError, copyLagError, copyDisabledError].flatMap((rule) =>
    UNITS.map((unit) => rule(config, unit)),
  );
  return errors.find((error) => error !== undefined);
}

function localLimitError(config: TopicConfig, unit: Unit): string | undefined {
  const total = config.number(`retention.${unit}`);
  const local = config.number(`local.retention.${unit}`);
  if (total < 0 || local === AS_TOTAL || (local >= 0 && local <= total)) return undefined;
  const totalText = config.text(`retention.${unit}`);
  const reason =
    local === -1
      ? `Value must not be -1 as retention.${unit} value is set as ${totalText}.`
      : `Value must not be more than retention.${unit} property value: ${totalText}`;
  return invalidValue(config, `local.retention.${unit}`, reason);
}

/** KIP-1241. */
function copyLagError(config: TopicConfig, unit: Unit): string | undefined {
  const isOwn = config.number(`local.retention.${unit}`) !== AS_TOTAL;
  const key = isOwn ? (`local.retention.${unit}` as const) : (`retention.${unit}` as const);
  if (config.number(key) < 0 || config.number(`remote.copy.lag.${unit}`) <= config.number(key)) return undefined;
  const reason = `Value must not exceed local.retention.${unit} (effective value: ${config.text(key)})`;
  return invalidValue(config, `remote.copy.lag.${unit}`, reason);
}

/** KIP-950. */
function copyDisabledError(config: TopicConfig, unit: Unit): string | undefined {
  const isTotal = [AS_TOTAL, config.number(`retention.${unit}`)].includes(config.number(`local.retention.${unit}`));
  if (isTotal || !config.boolean('remote.log.copy.disable')) return undefined;
  return `When \`remote.log.copy.disable\` is set to true, the \`local.retention.${unit}\` and \`retention.${unit}\` must be set to the identical value because there will be no more logs copied to the remote storage.`;
}

function invalidValue(config: TopicConfig, key: `${'local.retention' | 'remote.copy.lag'}.${Unit}`, reason: string) {
  return `Invalid value ${config.text(key)} for configuration ${key}: ${reason}`;
}
