/** The command line of `milena adopt`. */
export interface AdoptOptions {
  /** Path of the plan directory. */
  readonly plan: string;
  /** Paths of Kafka's configuration files; empty if the plan exists already. */
  readonly config: readonly string[];
  /** `id@host:port,...`. */
  readonly controllers?: string;
  readonly controllerDir: readonly string[];
  /** `key=value` items. */
  readonly set: readonly string[];
  readonly undo: boolean;
  readonly execute: boolean;
}
