import { alterClientQuotasRpc, incrementalAlterConfigsRpc } from '@milena/cluster-protocol';
import { METADATA_VERSION_FEATURE, quotaEntityKey, type ConfigResource, type QuotaEntity } from '@milena/metadata';
import { failure, inBatches, success, type Result } from '@milena/model';
import type { MetadataBackup } from '../format/metadata-entries';
import { change, type RestorePass } from './restore-pass';

const CHANGES_PER_REQUEST = 500;

/** Returns the configs without the replication throttles, which belong to the source's brokers and reassignments. */
export function restorableConfig(entries: ReadonlyMap<string, string>): Map<string, string> {
  return new Map([...entries].filter(([name]) => !name.includes('.throttled.')));
}

/** Fails if this cluster's feature levels are too low for the backup, and reports the others that are lower. */
export function checkFeatures(pass: RestorePass, { features }: MetadataBackup): Result<void> {
  const image = pass.image();
  for (const [name, level] of features) {
    // The level of kraft.version describes the source's controllers, and that of acl.version has no effect.
    if (name === 'kraft.version' || name === 'acl.version' || image.featureLevel(name) >= level) continue;
    const message = `The source had the feature ${name} at level ${level}, and this cluster has level ${image.featureLevel(name)}. See \`milena features upgrade\`.`;
    if (name === METADATA_VERSION_FEATURE) return failure('UNSUPPORTED_VERSION', message);
    pass.report.warn(message);
  }
  return success(undefined);
}

/** Restores the configs of groups and client metrics, and the cluster-wide broker defaults. This cluster's values stay. */
export async function restoreConfigs(pass: RestorePass, backup: MetadataBackup): Promise<Result<void>> {
  const image = pass.image();
  const changesOf = (resource: ConfigResource) =>
    [...restorableConfig(backup.config(resource))].flatMap(([name, value]) => {
      const own = image.configValue(resource, name);
      if (own !== undefined && own !== value) pass.report.warn(`This cluster keeps its own ${name} ${of(resource)}.`);
      return own === undefined ? [{ name, operation: 'SET' as const, value }] : [];
    });
  const resources = [...backup.configs.values()]
    .filter(({ resource }) => resource.type === 'GROUP' || resource.type === 'CLIENT_METRICS')
    .map(({ resource }) => ({ resource, changes: changesOf(resource) }))
    .filter(({ changes }) => changes.length > 0);
  const defaults = { type: 'BROKER', name: '' } as const;
  const requests = [
    // One key at a time, so that a value that does not suit this cluster does not take the others with it.
    ...changesOf(defaults).map((each) => [{ resource: defaults, changes: [each] }]),
    ...inBatches(resources, CHANGES_PER_REQUEST, ({ changes }) => changes.length),
  ];
  for (const batch of requests) {
    const response = await change(pass, incrementalAlterConfigsRpc, { resources: batch, validateOnly: pass.isDryRun });
    if (!response.ok) return response;
    for (const { resource, result } of response.value.resources)
      if (!result.ok) pass.report.warn(`A config ${of(resource)} is not restored: ${result.error.message}`);
  }
  return success(undefined);
}

function of({ type, name }: ConfigResource): string {
  if (type === 'BROKER') return 'of all brokers';
  return `of ${type === 'GROUP' ? 'group' : 'the client metrics subscription'} '${name}'`;
}

/** Restores the quotas that this cluster does not set itself, and returns their number. */
export async function restoreQuotas(pass: RestorePass, { quotas }: MetadataBackup): Promise<Result<number>> {
  const image = pass.image();
  const missing = quotas.filter(({ entity, key }) => image.clientQuota(entity, key) === undefined);
  const entries = new Map<string, { entity: QuotaEntity; alterations: { key: string; value: number | undefined }[] }>();
  for (const { entity, key, value } of missing) {
    const entry = entries.get(quotaEntityKey(entity)) ?? { entity, alterations: [] };
    entry.alterations.push({ key, value });
    entries.set(quotaEntityKey(entity), entry);
  }
  for (const batch of inBatches(entries.values(), CHANGES_PER_REQUEST, ({ alterations }) => alterations.length)) {
    const response = await change(pass, alterClientQuotasRpc, { entries: batch, validateOnly: pass.isDryRun });
    if (!response.ok) return response;
    for (const outcome of response.value.outcomes)
      if (!outcome.ok) pass.report.warn(`A quota is not restored: ${outcome.error.message}`);
  }
  return success(missing.length);
}
