import type { RecordingRegistryClient } from '../recording-registry-client.ts';
import { avro, record } from '../schemas.ts';

const version = (number: number) => avro(record('D', [`f${number}`, 'int', 0]));

export async function sendRequests(registry: RecordingRegistryClient) {
  const path = '/subjects/deletion';
  await registry.register('register 1', 'deletion', version(1));
  const { id } = await registry.register('register 2', 'deletion', version(2));
  await registry.send('a live version permanently', `DELETE ${path}/versions/2?permanent=true`);
  await registry.send('latest', `DELETE ${path}/versions/latest`);
  await registry.send('a deleted version', `DELETE ${path}/versions/2`);
  await registry.send('an unknown version', `DELETE ${path}/versions/9`);
  for (const query of ['', '?deleted=true']) {
    await registry.send(`list versions${query}`, `GET ${path}/versions${query}`);
    await registry.send(`get the deleted version${query}`, `GET ${path}/versions/2${query}`);
    await registry.send(`find the deleted version${query}`, `POST ${path}${query}`, version(2));
    await registry.send(`versions of the deleted id${query}`, `GET /schemas/ids/${id}/versions${query}`);
  }
  await registry.send('get the deleted id', `GET /schemas/ids/${id}`);
  await registry.register('register 2 again', 'deletion', version(2));
  await registry.send('versions after that', `GET ${path}/versions`);
  await registry.send('set a level', 'PUT /config/deletion', { compatibility: 'NONE' });
  await registry.send('a live subject permanently', `DELETE ${path}?permanent=true`);
  await registry.send('the subject', `DELETE ${path}`);
  await registry.send('the subject again', `DELETE ${path}`);
  await registry.send('versions of the deleted subject', `GET ${path}/versions`);
  await registry.send('level of the deleted subject', 'GET /config/deletion');
  await registry.register('register 3', 'deletion', version(3));
  await registry.send('versions after a soft deletion', `GET ${path}/versions`);
  await registry.send('the subject once more', `DELETE ${path}`);
  await registry.send('a version permanently', `DELETE ${path}/versions/1?permanent=true`);
  await registry.send('the subject permanently', `DELETE ${path}?permanent=true`);
  await registry.send('an unknown subject', `DELETE ${path}`);
  await registry.send('get the removed id', `GET /schemas/ids/${id}`);
  await registry.register('register 2 after its removal', 'deletion', version(2));
  await registry.send('versions after a permanent deletion', `GET ${path}/versions`);
}
