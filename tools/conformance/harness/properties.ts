// Helpers for `server.properties` files and free ports, for cases that start services themselves.
import { readFileSync, writeFileSync } from 'node:fs';
import type { SERVER_KEYS } from '@milena/config-schema';
import type * as ReservePort from '../../../libs/adapter/platform-node/src/reserve-port.ts';
import { loadSource } from '../../generate/load-source.ts';

/** A config key of a Milena server. */
export type ServerKey = keyof typeof SERVER_KEYS | `listener.name.${string}.${string}` | `config.providers.${string}`;

/** The configuration of a Milena server. */
export type Properties = { [Key in ServerKey]?: string | number | boolean };

/** The content of any properties file, such as a client's or Apache Kafka's. */
export type AnyProperties = Readonly<Record<string, string | number | boolean | undefined>>;

/** Properties that replace or add to others, or a function of those others that returns them. */
export type Overrides<Added = Properties, Base = Record<string, string>> = Added | ((properties: Base) => Added);

/** Reads a file of `key=value` lines as the project's tools write them. */
export const readProperties = (path: string) => parseProperties(readFileSync(path, 'utf8').split('\n'));

export function parseProperties(lines: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    lines
      .filter((line) => line.includes('=') && !line.startsWith('#'))
      .map((line) => [line.slice(0, line.indexOf('=')).trim(), line.slice(line.indexOf('=') + 1).trim()]),
  );
}

export function writeProperties(path: string, properties: AnyProperties) {
  writeFileSync(
    path,
    `${Object.entries(properties)
      .map(([key, value]) => `${key}=${value}`)
      .join('\n')}\n`,
  );
}

/** Reserves a port as `milena dev --any-port` does, so that concurrent clusters never get the same one. */
export const { reservePort }: typeof ReservePort = await loadSource('libs/adapter/platform-node/src/reserve-port.ts');

/** Reserves a port, and returns its loopback address. */
export const freeAddress = async () => `127.0.0.1:${await reservePort()}`;

/** Reserves an address for each listener in `names`. */
export async function freeListeners(names: readonly string[]) {
  const listeners: Record<string, string> = {};
  for (const name of names) listeners[name] = await freeAddress();
  return listeners;
}

/** Returns `properties` with the overrides in `set`, which is an object or a function of `properties`. */
export const amended = <Base extends AnyProperties, Added extends AnyProperties>(
  properties: Base,
  set: Overrides<Added, Base>,
) => ({ ...properties, ...(typeof set === 'function' ? set(properties) : set) });

/** The properties in another node's file, as the base for node `id`. Two nodes cannot share an audit log. */
export function propertiesModelledOn(path: string, id: number | string): Record<string, string> {
  const properties = readProperties(path);
  const auditLog = properties['audit.log.file'];
  return auditLog === undefined ? properties : { ...properties, 'audit.log.file': `${auditLog}-${id}` };
}

/** The keys that give a broker with these properties one more listener. */
export function withListener(
  properties: Readonly<Record<string, string>>,
  {
    name,
    protocol,
    address,
    advertised = address,
  }: { name: string; protocol: string; address: string; advertised?: string },
) {
  const map = 'listener.security.protocol.map';
  return {
    listeners: `${properties.listeners},${name}://${address}`,
    'advertised.listeners': `${properties['advertised.listeners']},${name}://${advertised}`,
    [map]: `${properties[map] ?? 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT'},${name}:${protocol}`,
  } satisfies Properties;
}
