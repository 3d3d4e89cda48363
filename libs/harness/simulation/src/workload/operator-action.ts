/** One operation of the simulated operator with all its parameters, as stored in a script. */
export type OperatorAction =
  /** Reassigns a partition to `target`, preferred leader first. A null `target` cancels the reassignment. */
  | {
      readonly do: 'move replicas';
      readonly topic: string;
      readonly partition: number;
      readonly target: readonly number[] | null;
    }
  /** Requests a preferred leader election for one partition, or for all if `topic` is null. */
  | { readonly do: 'elect preferred'; readonly topic: string | null; readonly partition: number }
  | { readonly do: 'elect uncleanly'; readonly topic: string; readonly partition: number }
  /** Sets a topic config, or a cluster-wide one if `topic` is empty. A null `value` deletes it. */
  | { readonly do: 'configure'; readonly topic: string; readonly key: string; readonly value: string | null }
  /** Sets a topic config to a value that is unique in the run. */
  | { readonly do: 'set once'; readonly topic: string; readonly value: string }
  | { readonly do: 'unregister'; readonly broker: number };
