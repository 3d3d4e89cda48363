import { imageRecords, type MetadataImage } from '@milena/metadata';

/** Describes what Milena has and Kafka lacks: znodes, mirror links, and the feature levels raised since the adoption. */
export function lostFeatures(milena: MetadataImage, adopted: MetadataImage): readonly string[] {
  const lost = new Set<string>();
  for (const record of imageRecords(milena)) {
    if (record.type === 'MirrorLinkRecord') lost.add(`the mirror link '${record.name}' does not go back`);
    if (record.type === 'ZnodeRecord') lost.add('the data of the ZooKeeper shim does not go back');
  }
  // The levels select the formats of the internal topics.
  for (const [name, level] of milena.features()) {
    if (level > adopted.featureLevel(name))
      lost.add(`feature ${name} was raised to ${level}; Kafka may be unable to load what was written with it`);
  }
  return [...lost];
}
