import type { RecordingRegistryClient } from '../recording-registry-client.ts';
import { avro, json, protobuf, record } from '../schemas.ts';

const FORMATS = {
  avro: [avro(record('S', ['a', 'int'])), avro(record('S', ['a', 'int'], ['b', 'string', '']))],
  json: [json({ type: 'integer', title: 'é' }), json({ type: 'number', title: 'é' })],
  protobuf: [protobuf('message S { int32 a = 1; }'), protobuf('message S { int32 a = 1; string b = 2; }')],
} as const;

export async function sendRequests(registry: RecordingRegistryClient) {
  for (const [format, [first, second]] of Object.entries(FORMATS)) {
    const subject = `subjects-${format}`;
    const send = (title: string, request: string, body?: object) => registry.send(`${format}, ${title}`, request, body);
    const { id } = await send('register', `POST /subjects/${subject}/versions`, first);
    await send('register with spaces', `POST /subjects/${subject}/versions`, {
      ...first,
      schema: ` ${first.schema}\n`,
    });
    await send('find an unknown schema', `POST /subjects/${subject}`, second);
    await send('register a second version', `POST /subjects/${subject}/versions`, second);
    await send('register the first again', `POST /subjects/${subject}/versions`, first);
    await send('register in another subject', `POST /subjects/${subject}%2Fother/versions`, first);
    await send('find', `POST /subjects/${subject}`, first);
    await send('by id', `GET /schemas/ids/${id}`);
    await send('versions of an id', `GET /schemas/ids/${id}/versions`);
    await send('subjects of an id', `GET /schemas/ids/${id}/subjects`);
    for (const path of ['', '/1', '/latest', '/-1', '/3', '/0', '/x', '/1/schema'])
      await send(`versions${path}`, `GET /subjects/${subject}/versions${path}`);
    await send('register nonsense', `POST /subjects/${subject}/versions`, { ...first, schema: '{nonsense' });
    await send('find nonsense', `POST /subjects/${subject}`, { ...first, schema: '{nonsense' });
    await send('check nonsense', `POST /compatibility/subjects/${subject}/versions/1`, {
      ...first,
      schema: '{nonsense',
    });
  }
  const [schema] = FORMATS.avro;
  await registry.register('another type', 'subjects-json', schema);
  await registry.register('an unknown type', 'subjects-new', { ...schema, schemaType: 'XML' });
  await registry.register('no schema', 'subjects-new', {});
  await registry.register('a control character', 'subjects%01', schema);
  await registry.send('an unknown id', 'GET /schemas/ids/999999');
  await registry.send('versions of an unknown id', 'GET /schemas/ids/999999/versions');
  await registry.send('versions of an unknown subject', 'GET /subjects/unknown/versions');
  await registry.send('latest of an unknown subject', 'GET /subjects/unknown/versions/latest');
  await registry.send('find in an unknown subject', 'POST /subjects/unknown', schema);
  await registry.send('check with an unknown subject', 'POST /compatibility/subjects/unknown/versions/latest', schema);
  await registry.send('check with an unknown version', 'POST /compatibility/subjects/subjects-avro/versions/9', schema);
  await registry.send('types', 'GET /schemas/types');
}
