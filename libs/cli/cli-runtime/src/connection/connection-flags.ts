import { SERVICES } from '@milena/model';
import type { OutputFormat } from '../output/printer';

/** The options that select a cluster and credentials, as given on the command line. */
export interface ConnectionFlags {
  /** `--bootstrap-server`, as `host:port,...`. */
  readonly bootstrapServer?: string | undefined;
  /** `--bootstrap-controller`, as `host:port,...`. Only the quorum and migration commands have it. */
  readonly bootstrapController?: string | undefined;
  /** `--admin-server`, as `host:port,...`. Only the commands that call the admin gateway have it. */
  readonly adminServer?: string | undefined;
  /** `--command-config`: the path of a client properties file. */
  readonly commandConfig?: string | undefined;
  /** `--profile`: the name of a profile. */
  readonly profile?: string | undefined;
}

/** Options of every command that calls the admin gateway. */
export interface GatewayOptions {
  /** gRPC addresses of gateways, as `host:port,...`. The command uses the first that is reachable. */
  readonly adminServer: string;
  /** Path of the client properties file with the TLS and SASL settings; undefined for plaintext. */
  readonly commandConfig?: string | undefined;
  readonly output: OutputFormat;
}

/** The broker that a command connects to if no flag, variable or file names a cluster. */
export const DEFAULT_BROKER = '127.0.0.1:9092';
/** The controller that a quorum command connects to if no flag, variable or file names a cluster. */
export const DEFAULT_CONTROLLER = '127.0.0.1:9093';
/** The gateway that a command connects to if no flag, variable or file names a cluster. */
export const DEFAULT_GATEWAY = `127.0.0.1:${SERVICES.gateway.ports.GRPC}`;

/** Whether a list of brokers has the default one, so that the default gateway belongs to their cluster. */
export function isDefaultCluster(brokers: string): boolean {
  return brokers.split(',').some((each) => each.trim().replace('localhost', '127.0.0.1') === DEFAULT_BROKER);
}
