import type { SupportedFeature } from '@milena/metadata';

/** The software version and configuration of a controller, as far as they differ between runs. */
export interface ControllerProgram {
  readonly supportedFeatures: readonly SupportedFeature[];
  /** The bootstrap records that `storage format` wrote for the first active controller. */
  readonly bootstrapRecords: readonly Buffer[];
  /** Kafka config keys and their values. */
  readonly keys: Readonly<Record<string, string>>;
}
