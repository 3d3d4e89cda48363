/** The options that select a cluster and credentials, as given on the command line. */
export interface ConnectionFlags {
  /** `--bootstrap-server`, as `host:port,...`. */
  readonly bootstrapServer?: string | undefined;
  /** `--bootstrap-controller`, as `host:port,...`. Only the quorum commands have it. */
  readonly bootstrapController?: string | undefined;
  /** `--command-config`: the path of a client properties file. */
  readonly commandConfig?: string | undefined;
  /** `--profile`: the name of a profile. */
  readonly profile?: string | undefined;
}

/** The broker that a command connects to if no flag, variable or file names a cluster. */
export const DEFAULT_BROKER = '127.0.0.1:9092';
/** The controller that a quorum command connects to if no flag, variable or file names a cluster. */
export const DEFAULT_CONTROLLER = '127.0.0.1:9093';
