// `npm run -s sbom`: prints the software bill of materials of the runtime dependencies, as CycloneDX.
import { execFileSync } from 'node:child_process';

interface Component {
  'bom-ref': string;
  properties: { name: string }[];
}
interface Sbom {
  metadata: { component: Component };
  components: Component[];
  dependencies: { ref: string; dependsOn: string[] }[];
}

// `--omit dev` would also drop packages that both Milena and a development tool need, such as gRPC.
const args = ['sbom', '--sbom-format', 'cyclonedx', '--package-lock-only'];
const whole: Sbom = JSON.parse(execFileSync('npm', args, { encoding: 'utf8', maxBuffer: 64 * 1024 * 1024 }));
const components = whole.components.filter(({ properties }) =>
  properties.every(({ name }) => name !== 'cdx:npm:package:development'),
);
const included = new Set([whole.metadata.component, ...components].map((each) => each['bom-ref']));
const dependencies = whole.dependencies
  .filter(({ ref }) => included.has(ref))
  .map(({ ref, dependsOn }) => ({ ref, dependsOn: dependsOn.filter((each) => included.has(each)) }));
console.log(JSON.stringify({ ...whole, components, dependencies }, null, 2));
