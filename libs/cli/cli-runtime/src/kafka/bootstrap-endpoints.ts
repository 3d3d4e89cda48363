import { parseEndpoint, type Endpoint } from '@milena/model';
import { CommandFailure } from '../command-failure';

/** Parses `host:port,...`. Throws a CommandFailure if an item is malformed. */
export function bootstrapEndpoints(text: string, flag = '--bootstrap-server'): Endpoint[] {
  return text.split(',').map((item) => {
    const endpoint = parseEndpoint(item.trim());
    if (endpoint !== undefined) return endpoint;
    throw new CommandFailure(2, `${flag} ${text}: must be host:port,...`);
  });
}
