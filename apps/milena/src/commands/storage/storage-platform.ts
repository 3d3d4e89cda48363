import { createNodePlatform } from '@milena/platform-node';
import { noMeter, noTracer, silentLogger, type Platform } from '@milena/platform';

/**
 * Creates the platform for commands that access log directories. It logs nothing: the commands print their own output.
 */
export function storagePlatform(): Platform {
  return createNodePlatform({ logger: silentLogger, tracer: noTracer, meter: noMeter });
}
