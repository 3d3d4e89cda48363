/** The address of a client in the form Kafka's tools show: after a slash, without the port. */
export function clientHost(remoteAddress: string): string {
  return `/${remoteAddress.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1')}`;
}
