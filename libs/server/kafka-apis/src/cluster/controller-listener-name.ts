import type { ServerConfig } from '@milena/config-schema';

/** Name of the listener that serves the quorum: the first entry of `controller.listener.names`. */
export function controllerListenerName(server: ServerConfig): string {
  return (server.list('controller.listener.names')[0] ?? 'CONTROLLER').toUpperCase();
}
