import type { Endpoint } from '@milena/model';
import { noMeter, noTracer, silentLogger, type Connector, type Platform } from '@milena/platform';
import { createNodePlatform } from '@milena/platform-node';
import { createGrpcConnector } from '@milena/rpc';
import { roleUri } from '@milena/security';
import { CommandFailure } from '../command-failure';
import { throwOnTlsMismatch } from '../connection/tls-mismatch';
import { bootstrapEndpoints } from '../kafka/bootstrap-endpoints';
import { clientSecurity, type CommandConfig } from '../kafka/client-security';

/** Options of a command that calls controllers directly. The addresses are `host:port,...`. */
export type ControllerOptions = CommandConfig & { readonly bootstrapController: string };

/**
 * Returns what a gRPC channel to the controllers needs. With TLS, the server's certificate must have the controller
 * role. Throws a CommandFailure with exit code 2 if an address or the client properties file is invalid, if
 * only one side uses TLS, or if the command has no certificate for TLS.
 */
export async function controllerConnection({ bootstrapController, commandConfig }: ControllerOptions): Promise<{
  readonly platform: Platform;
  readonly connector: Connector;
  readonly bootstrap: readonly Endpoint[];
}> {
  const security = clientSecurity({ commandConfig });
  const { tls } = security;
  const bootstrap = bootstrapEndpoints(bootstrapController, '--bootstrap-controller');
  // This comes first, because a channel retries until its timeout.
  await throwOnTlsMismatch('controller', bootstrap, security);
  if (tls?.hasCertificate === false)
    throw new CommandFailure(
      2,
      `--bootstrap-controller needs a client certificate with the role operator, and ${commandConfig} has no keystore; use the operator's profile or properties file`,
    );
  return {
    platform: createNodePlatform({ logger: silentLogger, tracer: noTracer, meter: noMeter }),
    connector: createGrpcConnector({
      tls: tls && { ...tls, serverUri: () => roleUri('controller'), onFailed() {} },
      tracer: undefined,
      meter: undefined,
    }),
    bootstrap,
  };
}
