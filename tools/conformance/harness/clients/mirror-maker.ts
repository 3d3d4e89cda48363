// MirrorMaker 2 as a dedicated process, from Apache's published jars.
import { JAVA_WARNINGS_ONLY, startProgram } from '../background-program.ts';
import { mirrorMakerClassPath } from '../prerequisites.ts';
import { writeProperties } from '../properties.ts';

const mainClass = 'org.apache.kafka.connect.mirror.MirrorMaker';

/** Writes `properties` to `file`, and starts MirrorMaker with them. */
export function startMirrorMaker({
  file,
  properties,
  javaOptions,
}: {
  file: string;
  properties: Record<string, string>;
  javaOptions: readonly string[];
}) {
  writeProperties(file, properties);
  const java = ['java', ...javaOptions, JAVA_WARNINGS_ONLY, '-cp', mirrorMakerClassPath()];
  return startProgram('MirrorMaker', [...java, mainClass, file]);
}
