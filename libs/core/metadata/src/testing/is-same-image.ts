import { isSamePart } from '../image-changes';
import { partRecords } from '../image-records';
import { PART_NAMES, type ImageParts, type MetadataImage } from '../metadata-image';
import { isSamePartitionState } from '../partition-state';

/**
 * Whether two images have the same offset and equal contents. An open transaction is excluded. Equivalent to comparing
 * their `imageDigest`, but cheaper.
 */
export function isSameImage({ settled: left }: MetadataImage, { settled: right }: MetadataImage): boolean {
  return (
    left.provenance.offset === right.provenance.offset &&
    left.provenance.epoch === right.provenance.epoch &&
    PART_NAMES.every((name) => (name === 'topics' ? haveSameTopics(left, right) : haveSamePart(left, right, name)))
  );
}

function haveSamePart(left: MetadataImage, right: MetadataImage, name: keyof ImageParts): boolean {
  if (left.contents()[name] === right.contents()[name]) return true;
  // JSON is cheaper than encoding, but it may differ only in the order of keys.
  const json = (image: MetadataImage) => JSON.stringify([...partRecords(image, name)]);
  return json(left) === json(right) || isSamePart(left, right, name);
}

function haveSameTopics(left: MetadataImage, right: MetadataImage): boolean {
  if (left.topicCount !== right.topicCount) return false;
  for (const topic of right.topics()) {
    const other = left.topicById(topic.id);
    if (other?.name !== topic.name || other.partitionCount !== topic.partitionCount) return false;
    let index = 0;
    for (const state of topic.partitions()) {
      const known = other.partition(index++);
      if (known === undefined || !isSamePartitionState(known, state)) return false;
    }
  }
  return true;
}
