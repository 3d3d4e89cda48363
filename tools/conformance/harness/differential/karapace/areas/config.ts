import type { RecordingRegistryClient } from '../recording-registry-client.ts';
import { avro, record } from '../schemas.ts';

const LEVELS = ['BACKWARD', 'FORWARD', 'FULL'].flatMap((level) => [level, `${level}_TRANSITIVE`]);
const HISTORY = [record('C', ['a', 'int']), record('C', ['a', 'int', 0], ['b', 'int', 0])];
const CANDIDATES = {
  'needs b': record('C', ['a', 'int'], ['b', 'int']),
  'lacks a': record('C', ['b', 'int', 0]),
  'needs c': record('C', ['a', 'int'], ['c', 'int']),
  'widens a': record('C', ['a', 'long']),
};

export async function sendRequests(registry: RecordingRegistryClient) {
  for (const compatibility of ['NONE', ...LEVELS])
    for (const [name, candidate] of Object.entries(CANDIDATES)) {
      const title = `${compatibility}, ${name}`;
      const subject = `config-${compatibility}-${name.replace(' ', '-')}`;
      for (const schema of HISTORY) await registry.prepare(`POST /subjects/${subject}/versions`, avro(schema));
      await registry.prepare(`PUT /config/${subject}`, { compatibility });
      await registry.register(title, subject, avro(candidate));
    }
  await registry.send('get the default', 'GET /config');
  await registry.send('set the global level', 'PUT /config', { compatibility: 'FULL' });
  await registry.send('set an invalid level', 'PUT /config', { compatibility: 'SIDEWAYS' });
  await registry.register('register', 'config', avro('int'));
  await registry.send('get without a level', 'GET /config/config');
  await registry.send('get with the global level', 'GET /config/config?defaultToGlobal=true');
  await registry.send('get of an unknown subject', 'GET /config/unknown');
  await registry.send('set', 'PUT /config/config', { compatibility: 'NONE' });
  await registry.send('get', 'GET /config/config');
  await registry.send('get a version', 'GET /subjects/config/versions/1');
  await registry.send('delete', 'DELETE /config/config');
  await registry.send('restore the default', 'PUT /config', { compatibility: 'BACKWARD' });
  await registry.send('get the mode', 'GET /mode');
  await registry.send('get the mode of a subject', 'GET /mode/config');
  await registry.send('set the mode', 'PUT /mode', { mode: 'READWRITE' });
}
