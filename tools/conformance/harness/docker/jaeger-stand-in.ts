// Builds an image of otlp-printer.ts under Jaeger's name, and decodes its output.
import { BinaryReader } from '@bufbuild/protobuf/wire';
import type { DockerEngine } from '../docker.ts';

/** The tag of the image, for `JAEGER_VERSION`. */
export const STAND_IN_VERSION = 'milena-stand-in';

/** Builds the image on top of `milena-cli`, which has Node. */
export async function buildJaegerStandIn({ docker }: Pick<DockerEngine, 'docker'>) {
  const input = 'FROM milena-cli\nCOPY otlp-printer.ts /\nHEALTHCHECK NONE\nENTRYPOINT ["node", "/otlp-printer.ts"]';
  const args = ['build', '--file', '-', '--tag', `jaegertracing/jaeger:${STAND_IN_VERSION}`, import.meta.dirname];
  await docker(args, { input, env: { DOCKER_BUILDKIT: '1' } });
}

/** The values of the length-delimited field at a path of field numbers in a protobuf message. */
function valuesAt(message: Uint8Array, path: number[]): Buffer[] {
  const [wanted, ...below] = path;
  if (wanted === undefined) return [Buffer.from(message)];
  const values = [];
  for (const reader = new BinaryReader(message); reader.pos < reader.len;) {
    const [number, wireType] = reader.tag();
    if (number === wanted) values.push(...valuesAt(reader.bytes(), below));
    else reader.skip(wireType);
  }
  return values;
}

/** The spans in the output, as `{service, traceId, name}`. The field numbers are those of OTLP's trace.proto. */
export function spansIn(output: string) {
  const resources = output.split('\n').flatMap((line) => valuesAt(Buffer.from(line, 'base64'), [1]));
  return resources.flatMap((resource) => {
    const attribute = valuesAt(resource, [1, 1]).find((each) => `${valuesAt(each, [1])}` === 'service.name')!;
    const service = `${valuesAt(attribute, [2, 1])}`;
    return valuesAt(resource, [2, 2]).map((span) => ({
      service,
      traceId: valuesAt(span, [1])[0]!.toString('hex'),
      name: `${valuesAt(span, [5])}`,
    }));
  });
}
