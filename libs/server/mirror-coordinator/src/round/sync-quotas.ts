import { MalformedInput } from '@milena/bytes';
import { syncMirroredQuotasRpc } from '@milena/cluster-protocol';
import { MIRROR_REPORTS_MAX } from '@milena/controller';
import { responseResult } from '@milena/kafka-client';
import { describeClientQuotas } from '@milena/kafka-protocol';
import { quotaEntityOnWire, quotaEntityText, quotaKey, type ClientQuotaRecord } from '@milena/metadata';
import { failure, inBatches, success, type Result } from '@milena/model';
import { changeMirrors } from './change-mirrors';
import { readFailure } from './read-failure';
import type { Round } from './round';

/**
 * Sets the client quotas of the source, and removes those that the link has set and the source no longer has. The
 * controller rejects a change of a local quota, which is then reported.
 */
export async function syncQuotas(round: Round): Promise<Result<void>> {
  const { id: linkId, version: linkVersion } = round.link;
  const source = await readQuotas(round);
  if (!source.ok) return source;
  const image = round.image();
  const changes = [...source.value.values()].filter(
    ({ entity, key, value }) => image.clientQuota(entity, key) !== value,
  );
  for (const [id, { linkId: owner, entity, key }] of image.mirroredQuotas)
    if (owner === linkId && !source.value.has(id)) changes.push({ type: 'ClientQuotaRecord', entity, key });
  for (const quotas of inBatches(changes, MIRROR_REPORTS_MAX, () => 1)) {
    const results = await changeMirrors(round, syncMirroredQuotasRpc, { linkId, linkVersion, quotas });
    if (!results.ok) return failure(results.error.code, `Cannot change the mirrored quotas: ${results.error.message}`);
    for (const [index, { entity, key }] of quotas.entries()) {
      const result = results.value[index];
      if (result?.ok !== false) continue;
      const message = `Quota ${key} of ${quotaEntityText(entity)} is not mirrored: ${result.error.message}`;
      round.warn({ kind: 'quota-skipped', message });
    }
  }
  return success(undefined);
}

/** Returns all quotas of the source by `quotaKey`. */
export async function readQuotas(
  round: Pick<Round, 'client' | 'warn'>,
): Promise<Result<ReadonlyMap<string, ClientQuotaRecord>>> {
  const sent = await round.client.pool.requestAny(describeClientQuotas, { components: [], strict: false });
  const response = sent.ok ? responseResult(sent.value) : sent;
  if (!response.ok) return readFailure('quotas', 'DESCRIBE_CONFIGS', response.error);
  const quotas = new Map<string, ClientQuotaRecord>();
  for (const { entity: components, values } of response.value.entries ?? []) {
    try {
      const entity = quotaEntityOnWire.fromWire(
        components.map(({ entityType, entityName }) => ({ entityType, entityName: entityName ?? undefined })),
      );
      for (const { key, value } of values)
        quotas.set(quotaKey({ entity, key }), { type: 'ClientQuotaRecord', entity, key, value });
    } catch (error) {
      if (!(error instanceof MalformedInput)) throw error;
      round.warn({ kind: 'quota-skipped', message: `A quota is not mirrored: ${error.message}` });
    }
  }
  return success(quotas);
}
