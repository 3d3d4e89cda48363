import { MalformedInput, type ByteReader } from '@milena/bytes';
import { readText } from '../jute/jute-reader';
import type { TransactionStep } from '../protocol/request';
import { errorOf } from '../protocol/zookeeper-error';
import { readStat } from './reply-reader';
import type { ZookeeperResult, ZookeeperStep } from './zookeeper-call';

/** The result types of the steps of a multi, as a tuple. */
export type StepResults<Steps extends readonly ZookeeperStep<unknown>[]> = {
  -readonly [Index in keyof Steps]: Steps[Index] extends ZookeeperStep<infer Response> ? Response : never;
};

/**
 * Reads the results of a multi, each after a header {int type, bool done, int error}. If the multi failed, all results
 * are errors, with code 0 for the steps before the failed one. Throws MalformedInput.
 */
export function readStepResults<const Steps extends readonly ZookeeperStep<unknown>[]>(
  steps: Steps,
  body: ByteReader,
  chroot: string,
): ZookeeperResult<StepResults<Steps>> {
  const responses: unknown[] = [];
  for (const [index, step] of steps.entries()) {
    const type = body.int32();
    if (body.boolean()) throw new MalformedInput(`multi response has ${index} results for ${steps.length} steps`);
    body.int32();
    if (type !== -1) {
      responses.push(step.readResponse(body, chroot));
      continue;
    }
    const error = body.int32();
    if (error !== 0) return { ok: false, error: errorOf(error), step: index };
  }
  if (responses.length < steps.length) throw new MalformedInput('multi response has error results but no error code');
  return { ok: true, value: responses as StepResults<Steps> };
}

/** Skips the result of one multi step: the path of a created znode and the Stat, where present. */
export function skipStepResult({ operation }: TransactionStep, body: ByteReader): void {
  if (operation === 'delete' || operation === 'check') return;
  if (operation !== 'setData') readText(body);
  if (operation !== 'create') readStat(body);
}
