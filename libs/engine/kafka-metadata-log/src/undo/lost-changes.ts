import { imageRecords, SCRAM_SECRET_KEY, type MetadataImage, type MetadataRecord } from '@milena/metadata';

/**
 * Describes the metadata that differs between Milena and Kafka and that an undo does not write back: ACLs, quotas, SCRAM
 * credentials, znodes, mirror links, and configs other than those of topics. The sentences contain no config values and no secrets.
 */
export function lostChanges(milena: MetadataImage, kafka: MetadataImage): readonly string[] {
  const now = settingsOf(milena);
  const before = settingsOf(kafka);
  const changes: string[] = [];
  for (const [name, value] of now) {
    if (!before.has(name)) changes.push(`${name} exists only in Milena`);
    else if (before.get(name) !== value) changes.push(`${name} returns to its value from before the adoption`);
  }
  for (const name of before.keys()) {
    if (!now.has(name)) changes.push(`${name} does not exist in Milena, and applies again in Kafka`);
  }
  return changes;
}

/** Describes the feature levels that were raised since the adoption. They select the formats of the internal topics. */
export function raisedFeatures(milena: MetadataImage, adopted: MetadataImage): readonly string[] {
  return milena
    .features()
    .filter(([name, level]) => level > adopted.featureLevel(name))
    .map(
      ([name, level]) => `feature ${name} was raised to ${level}; Kafka may be unable to load what was written with it`,
    );
}

function settingsOf(image: MetadataImage): ReadonlyMap<string, string> {
  const settings = new Map<string, string>();
  for (const record of imageRecords(image)) {
    const setting = settingOf(record);
    if (setting !== undefined) settings.set(...setting);
  }
  return settings;
}

function settingOf(record: MetadataRecord): readonly [name: string, value: string] | undefined {
  if (record.type === 'AccessControlEntryRecord') {
    const { permissionType, principal, operation, resourceType, patternType, resourceName, host } = record;
    return [
      `ACL ${permissionType} ${principal} ${operation} on ${resourceType}:${patternType}:${resourceName} from ${host}`,
      '',
    ];
  }
  if (record.type === 'ClientQuotaRecord') {
    const entity = Object.entries(record.entity).map(([type, name]) => `${type}=${name ?? '<default>'}`);
    return [`quota ${record.key} of ${entity.sort().join(',')}`, `${record.value}`];
  }
  if (record.type === 'UserScramCredentialRecord' && record.user !== SCRAM_SECRET_KEY.user) {
    return [`${record.mechanism} credential of user '${record.user}'`, record.serverKey.toString('hex')];
  }
  if (record.type === 'ConfigRecord' && record.resourceType !== 'TOPIC') {
    return [`config ${record.name} of ${record.resourceType} '${record.resourceName}'`, record.value ?? ''];
  }
  if (record.type === 'MirrorLinkRecord') return [`mirror link '${record.name}'`, ''];
  return record.type === 'ZnodeRecord' ? ['the data of the ZooKeeper shim', ''] : undefined;
}
