import type { SequentialModel } from './check-linearizable';

/** An operation on a register. Every value is written at most once. */
export type RegisterInput = { readonly type: 'write'; readonly value: string } | { readonly type: 'read' };

/** The result of a register operation: the value read, or the confirmation of a write. */
export type RegisterOutput = { readonly type: 'written' } | { readonly type: 'read'; readonly value: string };

/**
 * Returns the model of an atomic register, such as one config key of a topic, with the value `initial` at the start.
 */
export function registerModel(initial: string): SequentialModel<string, RegisterInput, RegisterOutput> {
  return {
    initial,
    step(state, input, output) {
      if (input.type === 'write') return input.value;
      return output === undefined || (output.type === 'read' && output.value === state) ? state : undefined;
    },
    key: (state) => state,
  };
}
