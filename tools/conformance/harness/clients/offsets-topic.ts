// Where a group's commits live: its partition of __consumer_offsets, and what that partition's log holds.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Cluster } from '../cluster.ts';
import { dumpLog } from './kafka-tools.ts';
import { partitionsOf } from './kcat.ts';

const name = '__consumer_offsets';

const dataOf = <Data>(json: string) => {
  const { data }: { data: Data } = JSON.parse(json);
  return data;
};

/** The key and the value of a record of __consumer_offsets, as kafka-dump-log decodes them. */
type Commit = [key: { group: string; topic?: string; partition: number }, value: { offset: number }];

/** The partition that holds a group: its Java hash code, modulo. */
async function partitionOf({ bootstrap }: Cluster, group: string) {
  const partitions = await partitionsOf(bootstrap, name);
  let hash = 0;
  for (const character of group) hash = (Math.imul(31, hash) + character.charCodeAt(0)) | 0;
  const wanted = Math.abs(hash) % partitions.length;
  return partitions.find(({ partition }) => partition === wanted)!;
}

/** Id of the broker that coordinates a group. */
export async function coordinatorOf(cluster: Cluster, group: string) {
  return (await partitionOf(cluster, group)).leader;
}

/** Every offset a group ever committed for a topic, as `{ partition, offset }`, in the order of its coordinator's log. */
export async function commitsInLog(cluster: Cluster, { group, topic }: { group: string; topic: string }) {
  const { partition, leader } = await partitionOf(cluster, group);
  const directory = join(cluster.data, `broker-${leader}`, `${name}-${partition}`);
  const segments = readdirSync(directory).filter((each) => each.endsWith('.log'));
  const files = segments.sort().map((each) => join(directory, each));
  const rows = (await dumpLog(files, '--offsets-decoder')).matchAll(/ key: (\{.*\}) payload: (\{.*\})$/gm);
  return [...rows]
    .map(([, key, payload]): Commit => [dataOf(key!), dataOf(payload!)])
    .filter(([key]) => key.group === group && key.topic === topic)
    .map(([key, { offset }]) => ({ partition: key.partition, offset }));
}
