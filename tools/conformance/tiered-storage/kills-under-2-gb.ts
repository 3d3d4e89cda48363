import type { Note, CaseContext } from '../harness/case-context.ts';
import * as small from './kills-under-transactions.ts';

export const title =
  'Java and librdkafka read 2 GB of transactions with 50 MB of local retention, after kills, and again after a restore';
export const { needs, clusterKinds, covers } = small;
export const tier = 'full';
export const timeoutMs = 1_500_000;

export const run = (note: Note, context: CaseContext) =>
  small.run(note, context, { megabytes: 2_000, localMegabytes: 50, seconds: 180, storeKills: 3 });
