import { CommandFailure, keyValues, printRows, type Column } from '@milena/cli-runtime';
import { throwOnError, withCluster, type ClusterOptions, type KafkaClient } from '@milena/cli-runtime/kafka';
import { apiVersions, updateFeatures } from '@milena/kafka-protocol';
import { MILENA_VERSION } from '@milena/model';

const TIMEOUT_MS = 15_000;
const BOUNDS = { timeoutMs: TIMEOUT_MS + 5_000 };
/** The `UpgradeType` values of Kafka's UpdateFeatures request. */
const UPGRADE_TYPES = { upgrade: 1, safeDowngrade: 2, unsafeDowngrade: 3 } as const;

/** Options of `features upgrade` and `features downgrade`. */
export interface FeatureChangeOptions extends ClusterOptions {
  readonly unsafe?: true;
  readonly dryRun?: true;
}

interface FeatureRow {
  readonly feature: string;
  readonly finalizedLevel: number;
  readonly minLevel: number | undefined;
  readonly maxLevel: number | undefined;
}

const COLUMNS: readonly Column<FeatureRow>[] = [
  { heading: 'FEATURE', cell: ({ feature }) => feature },
  { heading: 'LEVEL', cell: ({ finalizedLevel }) => finalizedLevel },
  {
    heading: 'SUPPORTED',
    cell: ({ minLevel, maxLevel }) => (minLevel === undefined ? '-' : `${minLevel} to ${maxLevel}`),
  },
];

/** `milena features describe`: prints the finalized level of every feature, and the range that the broker supports. */
export async function describeFeatures(options: ClusterOptions): Promise<void> {
  await withCluster(options, async ({ any }) => printFeatures(any, options));
}

/** `milena features upgrade|downgrade <feature=level>...`: applies all changes atomically, then prints the features. */
export async function changeFeatures(
  direction: 'upgrade' | 'downgrade',
  words: readonly string[],
  options: FeatureChangeOptions,
): Promise<void> {
  const upgradeType =
    UPGRADE_TYPES[direction === 'upgrade' ? direction : options.unsafe === true ? 'unsafeDowngrade' : 'safeDowngrade'];
  const featureUpdates = keyValues(words, 'feature').map(({ name, value }) => {
    if (!/^\d{1,4}$/.test(value))
      throw new CommandFailure(2, `${name}=${value}: the level must be a non-negative integer`);
    return { feature: name, maxVersionLevel: Number(value), upgradeType };
  });
  await withCluster(options, async ({ any }) => {
    const body = { timeoutMs: TIMEOUT_MS, featureUpdates, validateOnly: options.dryRun === true };
    const response = await any.request(updateFeatures, body, BOUNDS);
    throwOnError('features', response.errorCode, response.errorMessage);
    // Before version 2, errors are reported for each feature.
    for (const { feature, errorCode, errorMessage } of response.results) throwOnError(feature, errorCode, errorMessage);
    await printFeatures(any, options);
  });
}

async function printFeatures(client: KafkaClient, { output }: ClusterOptions): Promise<void> {
  const requested = { clientSoftwareName: 'milena', clientSoftwareVersion: MILENA_VERSION };
  const { errorCode, supportedFeatures, finalizedFeatures } = await client.request(apiVersions, requested);
  throwOnError('features', errorCode);
  const names = new Set([...supportedFeatures, ...finalizedFeatures].map(({ name }) => name));
  const rows = [...names].sort().map((feature) => {
    const supported = supportedFeatures.find(({ name }) => name === feature);
    const finalized = finalizedFeatures.find(({ name }) => name === feature);
    return {
      feature,
      finalizedLevel: finalized?.maxVersionLevel ?? 0,
      minLevel: supported?.minVersion,
      maxLevel: supported?.maxVersion,
    };
  });
  await printRows(output, rows, COLUMNS);
}
