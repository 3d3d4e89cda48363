import type { CaseContext, Note } from '../harness/case-context.ts';
import { checkFrozenDirectory } from '../harness/frozen-directory.ts';

export const title =
  'a frozen log directory on XFS gives up its leaderships, does not delay the other one, and recovers by itself';
export const needs = ['kcat', 'python', 'kafkaTools', 'xfs'];
export const tier = 'full';
export const timeoutMs = 180_000;

export const run = (note: Note, context: CaseContext) => checkFrozenDirectory('xfs', note, context);
