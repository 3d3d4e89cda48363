import { ByteReader, unlessMalformed } from '@milena/bytes';
import type { Steps } from '@milena/model';
import { operationOf } from '../protocol/operation';
import type { Reply, StepResult } from '../protocol/reply';
import type { RequestOf, ZookeeperRequest } from '../protocol/request';
import { readRequest, readRequestHeader } from '../protocol/request-reader';
import { decideRaiseSequence, decideSetAcl, decideStep, type StepContext } from './decide-step';
import type { ZnodeDraft } from './znode-draft';

/** Operations of a multi that are decided in one step. */
const OPERATIONS_PER_STEP = 250;

/** A parsed write request. `request` is undefined if the body is malformed. */
export interface ParsedWrite {
  readonly xid: number;
  readonly request: ZookeeperRequest | undefined;
}

/** Parses a write packet. Its header has already been validated. */
export function parseWrite(packet: Buffer): ParsedWrite {
  const reader = new ByteReader(packet);
  const { xid, operationId } = readRequestHeader(reader);
  const operation = operationOf(operationId);
  return { xid, request: operation && unlessMalformed(() => readRequest(operation, reader)) };
}

/** Applies a write request to the draft and returns the reply. A failed request changes nothing. */
export function* applyWrite(draft: ZnodeDraft, request: ParsedWrite['request'], context: StepContext): Steps<Reply> {
  if (request === undefined) return { kind: 'error', error: 'MarshallingError' };
  switch (request.operation) {
    case 'create':
    case 'create2':
    case 'createContainer':
    case 'createTtl':
    case 'delete':
    case 'setData':
      return replyOf(draft, decideStep(draft, request, context));
    case 'setAcl':
      return replyOf(draft, decideSetAcl(draft, request, context));
    case 'raiseSequence': {
      const rejection = decideRaiseSequence(draft, request, context);
      return rejection === undefined ? { kind: 'nothing' } : replyOf(draft, rejection);
    }
    case 'multi':
      return yield* applyMulti(draft, request, context);
    default:
      return { kind: 'error', error: 'Unimplemented' };
  }
}

function replyOf(draft: ZnodeDraft, result: ReturnType<typeof decideStep> | ReturnType<typeof decideSetAcl>): Reply {
  switch (result.step) {
    case 'create':
      return { kind: 'path', path: result.path };
    case 'create2':
      return { kind: 'created', path: result.path, stat: result.stat };
    case 'setData':
    case 'setAcl':
      return { kind: 'stat', stat: result.stat };
    case 'error':
      draft.abort();
      return { kind: 'error', error: result.error === 'none' ? 'SystemError' : result.error };
    default:
      return { kind: 'nothing' };
  }
}

/**
 * Applies a multi atomically. The first failed step reports its error, earlier steps report "no error", and later ones
 * RuntimeInconsistency. The reply header reports success either way.
 */
function* applyMulti(draft: ZnodeDraft, { steps }: RequestOf<'multi'>, context: StepContext): Steps<Reply> {
  const results: StepResult[] = [];
  for (const step of steps) {
    if (results.length > 0 && results.length % OPERATIONS_PER_STEP === 0) yield;
    const result = decideStep(draft, step, context);
    results.push(result);
    if (result.step !== 'error') continue;
    draft.abort();
    return { kind: 'results', results: failedSteps(steps.length, results) };
  }
  return { kind: 'results', results };
}

function failedSteps(count: number, decided: readonly StepResult[]): readonly StepResult[] {
  const culprit = decided.length - 1;
  return Array.from({ length: count }, (_, index): StepResult => {
    if (index < culprit) return { step: 'error', error: 'none' };
    return index === culprit ? (decided[index] as StepResult) : { step: 'error', error: 'RuntimeInconsistency' };
  });
}
