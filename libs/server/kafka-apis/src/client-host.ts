/** Formats a client address as Kafka's tools show it: with a leading slash and without the port. */
export function clientHost(remoteAddress: string): string {
  return `/${remoteAddress.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1')}`;
}
