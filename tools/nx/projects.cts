// Nx plugin that describes every lib and app: its layer, which is the directory it is in (libs/<layer>/<lib>, with apps
// above all layers), a tag with its name, and the targets that all of them have. `targetDefaults` in nx.json defines those targets.
const { basename, dirname } = require('node:path');

/** The adapters that may import core libs. eslint.config.mjs has the rule for their tag. */
const CORE_ADAPTERS = ['libs/adapter/authentication', 'libs/adapter/audit-log', 'libs/adapter/schema-formats'];

const tagOf = (directory: string) => {
  if (CORE_ADAPTERS.includes(directory)) return 'layer:core-adapter';
  const [group, layer] = directory.split('/');
  return `layer:${group === 'apps' ? 'app' : layer}`;
};

exports.name = 'projects';
exports.createNodesV2 = [
  '{libs/*,apps}/*/package.json',
  (files) =>
    files.map((file) => {
      const root = dirname(file);
      const target = () => ({ executor: 'nx:run-commands' });
      const targets = { lint: target(), typecheck: target(), test: target() };
      return [file, { projects: { [root]: { tags: [tagOf(root), `lib:${basename(root)}`], targets } } }];
    }),
];
