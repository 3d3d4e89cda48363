// Compiles the native library of @confluentinc/kafka-javascript, which its install script would download from GitHub.
import { dirname, join } from 'node:path';
import { installCondaPackages } from './conda.ts';
import { run } from './process.ts';

export const CONFLUENT_CLIENT = '@confluentinc/kafka-javascript';
/** The client ships with librdkafka 2.16.0. Compiling that takes minutes, and conda-forge has only this older version. */
export const confluentBindingPackages = { client: `${CONFLUENT_CLIENT}@1.11.1`, librdkafka: 'librdkafka=2.14.1' };

/** Installs and compiles the client in `into`. The result loads librdkafka only after `into` is renamed to `final`. */
export async function buildConfluentBinding(into: string, final: string) {
  const { client, librdkafka } = confluentBindingPackages;
  await installCondaPackages(join(into, 'conda'), [librdkafka]);
  await run('npm', ['install', '--prefix', into, '--ignore-scripts', client], { timeoutMs: 300_000 });
  const env = {
    BUILD_LIBRDKAFKA: '0',
    // CXXFLAGS would come after the include path of a librdkafka that the system has.
    CXX: `c++ -I${join(into, 'conda', 'include', 'librdkafka')}`,
    CXXFLAGS: '-O0',
    LDFLAGS: `-L${join(into, 'conda', 'lib')} -Wl,-rpath,${join(final, 'conda', 'lib')}`,
    // Node's own headers, which node-gyp would otherwise download.
    npm_config_nodedir: dirname(dirname(process.execPath)),
  };
  const directory = join(into, 'node_modules', CONFLUENT_CLIENT);
  for (const script of ['configure', 'build'])
    await run('npm', ['run', '--prefix', directory, script], { env, timeoutMs: 1_200_000 });
}
