/** The host and port of a listener. */
export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** Formats an endpoint as `host:port`, with an IPv6 host in brackets. */
export function endpointText({ host, port }: Endpoint): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Parses `host:port` or `[v6]:port`. Returns undefined if the text is invalid. */
export function parseEndpoint(text: string): Endpoint | undefined {
  const match = /^(?:\[([0-9a-fA-F:.]+)\]|([^:[\]\s]*)):(\d{1,5})$/.exec(text.trim());
  if (match === null) return undefined;
  const port = Number(match[3]);
  return port <= 65535 ? { host: match[1] ?? match[2] ?? '', port } : undefined;
}

/** Parses an endpoint to connect to: like `parseEndpoint`, but it requires a host and a port other than 0. */
export function parseReachableEndpoint(text: string): Endpoint | undefined {
  const endpoint = parseEndpoint(text);
  return endpoint === undefined || endpoint.host === '' || endpoint.port === 0 ? undefined : endpoint;
}

/** Whether a host name or IP address means the local machine. */
export function isLoopbackHost(host: string): boolean {
  return /^(localhost|127(\.\d+){3}|::1)$/.test(host);
}
