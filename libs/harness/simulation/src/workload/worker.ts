/** A simulated client or operator. */
export interface Worker {
  /** Resolves after `stop`, when no request is in flight. */
  run(): Promise<void>;
  stop(): void;
}
