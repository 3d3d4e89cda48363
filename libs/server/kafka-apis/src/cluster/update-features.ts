import { changeMetadata } from '@milena/broker-lifecycle';
import { updateFeaturesRpc } from '@milena/cluster-protocol';
import type { FeatureUpgradeType } from '@milena/controller';
import { updateFeatures, type RequestOf } from '@milena/kafka-protocol';
import { failure, success, type Result } from '@milena/model';
import type { NodeApiHandler } from '../api-handler';
import { errorFields } from '../error-fields';

/** Feature upgrade types, indexed by Kafka's id minus 1. */
const UPGRADE_TYPES: readonly FeatureUpgradeType[] = ['UPGRADE', 'SAFE_DOWNGRADE', 'UNSAFE_DOWNGRADE'];

/**
 * UpdateFeatures: forwarded to the active controller, which applies all updates or none. Responds once this node's
 * metadata image contains them.
 */
export const updateFeaturesApi: NodeApiHandler<typeof updateFeatures> = {
  api: updateFeatures,
  async handle(request, context) {
    const { featureUpdates, timeoutMs, validateOnly } = request;
    const outcome = await update(request, context.apiVersion, (updates) =>
      changeMetadata(context, updateFeaturesRpc, {
        principal: context.connection.principal,
        updates,
        validateOnly,
        timeoutMs,
      }),
    );
    const results = outcome.ok ? featureUpdates.map(({ feature }) => ({ feature, ...errorFields(outcome) })) : [];
    return { throttleTimeMs: 0, ...errorFields(outcome), results };
  },
};

type Update = { readonly name: string; readonly level: number; readonly upgradeType: FeatureUpgradeType };

async function update(
  { featureUpdates }: RequestOf<typeof updateFeatures>,
  apiVersion: number,
  change: (updates: readonly Update[]) => Promise<Result<{ readonly result: Result<null> }>>,
): Promise<Result<null>> {
  const updates: Update[] = [];
  for (const { feature: name, maxVersionLevel: level, allowDowngrade, upgradeType: number } of featureUpdates) {
    const kind = apiVersion === 0 ? (allowDowngrade ? 2 : 1) : number;
    const upgradeType = UPGRADE_TYPES[kind - 1];
    if (upgradeType === undefined)
      return failure('INVALID_UPDATE_VERSION', `feature ${name}: unknown upgrade type ${number}`);
    updates.push({ name, level, upgradeType });
  }
  if (updates.length === 0) return success(null);
  const response = await change(updates);
  if (!response.ok) return response;
  return response.value.result.ok ? success(null) : response.value.result;
}
