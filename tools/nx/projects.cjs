// Nx plugin that describes every lib and app: its layer, which is the directory it is in (libs/<layer>/<lib>, with apps
// above all layers), a tag with its name, and the targets that all of them have. `targetDefaults` in nx.json defines those
// targets. `npx nx` loads this file with the caller's Node, so it is JavaScript.
const { basename, dirname } = require('node:path');

/** The adapters that may import core libs. eslint.config.mjs has the rule for their tag. */
const CORE_ADAPTERS = ['libs/adapter/authentication', 'libs/adapter/audit-log', 'libs/adapter/schema-formats'];

/** @param {string} directory */
function tagOf(directory) {
  if (CORE_ADAPTERS.includes(directory)) return 'layer:core-adapter';
  const [group, layer] = directory.split('/');
  return `layer:${group === 'apps' ? 'app' : layer}`;
}

exports.name = 'projects';
/** @type {import('nx/src/devkit-exports').CreateNodesV2} */
exports.createNodesV2 = [
  '{libs/*,apps}/*/package.json',
  (files) =>
    files.map((file) => {
      const root = dirname(file);
      const names = ['typecheck', 'lint', 'format', 'test'];
      const targets = Object.fromEntries(names.map((name) => [name, { executor: `./tools:${name}` }]));
      return [file, { projects: { [root]: { tags: [tagOf(root), `lib:${basename(root)}`], targets } } }];
    }),
];
