// Helpers for `server.properties` files and free ports, for cases that start services themselves.
import { readFileSync, writeFileSync } from 'node:fs';
import { loadSource } from '../../generate/load-source.ts';

/** Reads a file of `key=value` lines as the project's tools write them. */
export const readProperties = (path) => parseProperties(readFileSync(path, 'utf8').split('\n'));

export function parseProperties(lines) {
  return Object.fromEntries(
    lines
      .filter((line) => line.includes('=') && !line.startsWith('#'))
      .map((line) => [line.slice(0, line.indexOf('=')).trim(), line.slice(line.indexOf('=') + 1).trim()]),
  );
}

export function writeProperties(path, properties) {
  writeFileSync(
    path,
    `${Object.entries(properties)
      .map(([key, value]) => `${key}=${value}`)
      .join('\n')}\n`,
  );
}

/** Reserves a port as `milena dev --any-port` does, so that concurrent clusters never get the same one. */
export const { reservePort } = await loadSource('libs/adapter/platform-node/src/reserve-port.ts');

/** Returns `properties` with the overrides in `set`, which is an object or a function of `properties`. */
export const amended = (properties, set) => ({ ...properties, ...(typeof set === 'function' ? set(properties) : set) });

/** The properties in another node's file, as the base for node `id`. Two nodes cannot share an audit log. */
export function propertiesModelledOn(path, id: string) {
  const properties = readProperties(path);
  const auditLog = properties['audit.log.file'];
  return auditLog === undefined ? properties : { ...properties, 'audit.log.file': `${auditLog}-${id}` };
}

/** The keys that give a broker with these properties one more listener. */
export function withListener(properties, { name, protocol, address, advertised = address }) {
  const map = 'listener.security.protocol.map';
  return {
    listeners: `${properties.listeners},${name}://${address}`,
    'advertised.listeners': `${properties['advertised.listeners']},${name}://${advertised}`,
    [map]: `${properties[map] ?? 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT'},${name}:${protocol}`,
  };
}
