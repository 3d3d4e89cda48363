import { createHash } from 'node:crypto';
import { CommandFailure } from '@milena/cli-runtime';
import { readSmallFile, replaceFile } from '@milena/log-store';
import { decodeMetadataRecord, type MetadataRecord } from '@milena/metadata';
import { offset, type OffsetAndEpoch } from '@milena/model';
import { decodeText } from '@milena/model/text';
import type { Disk } from '@milena/platform';
import type { VoterEntry } from '@milena/record-batch';
import { reportText, type Finding } from '../finding';

const PLAN_FILE = 'plan.json';
const PLAN_VERSION = 1;

/** The broker epoch of every adopted registration, and of the clean shutdown markers that must match it (KIP-966). */
export const ADOPTED_BROKER_EPOCH = offset(1);

/** Where the new metadata log starts. Broker epochs are offsets, so later registrations get higher epochs. */
export const ADOPTED_SNAPSHOT_ID = { offset: offset(2), epoch: 1 };
/** The id of an adopted metadata log, which has no first batch to derive one from. No formatted quorum has this id. */
export const ADOPTED_LOG_ID = 1;

/** The major version of the adopted Kafka cluster. Kafka 2.8 counts as 3. */
export type KafkaMajorVersion = 3 | 4;

/** A node of the cluster with its roles after the adoption. All paths are absolute. */
export interface PlannedNode {
  readonly nodeId: number;
  readonly isBroker: boolean;
  readonly isController: boolean;
  /** The directory of the metadata log, whose meta.properties identifies the node. */
  readonly metadataDir: string;
  /** The log directories with partitions; empty unless the node is a broker. */
  readonly dataDirs: readonly string[];
}

/** What every machine needs to adopt its nodes: the content of `plan.json`. */
export interface AdoptionPlan {
  /** Hash of what is written to the nodes. An adoption that has begun continues only with the same id. */
  readonly id: string;
  /** When the metadata was read, in milliseconds since 1970. A node that ran later invalidates the plan. */
  readonly readAtMs: number;
  /** The end of the metadata log that was read, if the source is KRaft. A longer log invalidates the plan. */
  readonly kafkaLogEnd?: OffsetAndEpoch;
  readonly clusterId: string;
  readonly source: 'zookeeper' | 'kraft';
  /** Decides which of Kafka's defaults the new configuration files state. */
  readonly kafkaMajorVersion: KafkaMajorVersion;
  /** Kafka's `zookeeper.connect`, if the source is ZooKeeper. */
  readonly zookeeperConnect?: string;
  readonly nodes: readonly PlannedNode[];
  /** The voters of a dynamic quorum; empty for a static quorum. */
  readonly voters: readonly VoterEntry[];
  /** The encoded records of the first snapshot, in Base64. */
  readonly records: readonly string[];
  /** The findings about metadata and configuration. Each machine adds those about its log directories. */
  readonly findings: readonly Finding[];
}

/** Returns the path of a node's new configuration file. */
export function configPath(planDir: string, nodeId: number): string {
  return `${planDir}/node-${nodeId}.properties`;
}

/** Decodes the metadata as it is adopted. */
export function planRecords(plan: AdoptionPlan): readonly MetadataRecord[] {
  return plan.records.map((text) => decodeMetadataRecord(Buffer.from(text, 'base64')));
}

/** Computes the `id` of a plan. */
export function planId({ clusterId, nodes, voters, records }: Omit<AdoptionPlan, 'id'>): string {
  return createHash('sha256')
    .update(JSON.stringify([clusterId, nodes, voters, records]))
    .digest('hex');
}

/** Removes `plan.json`, so that an earlier plan cannot be executed with configuration files of a later one. */
export async function removePlan(disk: Disk, dir: string): Promise<void> {
  disk.removeFile(`${dir}/${PLAN_FILE}`);
  await disk.fsyncDirectory(dir);
}

/** Writes `report.txt` and then `plan.json`, durably. */
export async function writePlan(disk: Disk, dir: string, plan: AdoptionPlan): Promise<void> {
  await replaceFile(disk, `${dir}/report.txt`, reportText(plan.findings));
  await replaceFile(disk, `${dir}/${PLAN_FILE}`, JSON.stringify({ version: PLAN_VERSION, ...plan }));
}

/** Reads the plan of a plan directory. Throws a CommandFailure if it is missing, corrupt or of another version. */
export function readPlan(disk: Disk, dir: string): AdoptionPlan {
  const path = `${dir}/${PLAN_FILE}`;
  const bytes = readSmallFile(disk, path);
  if (bytes === undefined) {
    const hint = 'name the directory of the existing plan, or make the first plan with --config';
    throw new CommandFailure(3, `${path} does not exist; ${hint}`);
  }
  const text = decodeText(bytes, path);
  try {
    const { version, ...plan } = JSON.parse(text) as AdoptionPlan & { readonly version: unknown };
    if (version === PLAN_VERSION && plan.id === planId(plan)) return plan;
  } catch (error) {
    if (!(error instanceof SyntaxError || error instanceof TypeError)) throw error;
  }
  throw new CommandFailure(1, `${path} is corrupt, or was written by another version of Milena`);
}
