// Project rules that a machine can check (docs/internals/architecture.md, CONTRIBUTING.md). tools/tidy checks the rest.
import nx from '@nx/eslint-plugin';
import prettier from 'eslint-config-prettier';
import { builtinRules } from 'eslint/use-at-your-own-risk';
import tseslint from 'typescript-eslint';
import { requiredCallbacks } from './tools/lint/required-callbacks.ts';
import { uncheckedResult } from './tools/lint/unchecked-result.ts';
import { unusedGenerator } from './tools/lint/unused-generator.ts';

const layers = ['foundation', 'format', 'core', 'engine', 'server'];
const upTo = (layer) => layers.slice(0, layers.indexOf(layer) + 1).map((name) => `layer:${name}`);
const everythingBut = (...names) =>
  [...layers, 'adapter', 'core-adapter', 'process', 'cli', 'harness', 'app']
    .filter((name) => !names.includes(name))
    .map((name) => `layer:${name}`);

// The libs of a broker, lowest first. A lib may import only from earlier tiers (libs/server/README.md).
const brokerTiers = [
  ['broker-lifecycle'],
  ['replica-manager'],
  ['coordinator-runtime', 'log-scrubber', 'remote-log-manager', 'mirror-fetcher'],
  ['group-coordinator', 'transaction-coordinator', 'share-coordinator'],
  ['kafka-apis', 'cluster-backup', 'mirror-coordinator'],
  ['broker-server'],
];
const forbid = (source, targets) => ({
  sourceTag: `lib:${source}`,
  notDependOnLibsWithTags: targets.filter((name) => name !== source).map((name) => `lib:${name}`),
});

const depConstraints = [
  ...brokerTiers.flatMap((tier, index) => tier.map((name) => forbid(name, brokerTiers.slice(index).flat()))),
  ...layers.map((layer) => ({ sourceTag: `layer:${layer}`, onlyDependOnLibsWithTags: upTo(layer) })),
  { sourceTag: 'layer:adapter', onlyDependOnLibsWithTags: ['layer:foundation', 'layer:format', 'layer:adapter'] },
  { sourceTag: 'layer:core-adapter', onlyDependOnLibsWithTags: [...upTo('core'), 'layer:adapter'] },
  { sourceTag: 'layer:process', onlyDependOnLibsWithTags: everythingBut('cli', 'harness', 'app') },
  { sourceTag: 'layer:cli', onlyDependOnLibsWithTags: everythingBut('harness', 'app') },
  { sourceTag: 'layer:harness', onlyDependOnLibsWithTags: [...upTo('server'), 'layer:harness'] },
  { sourceTag: 'layer:app', onlyDependOnLibsWithTags: everythingBut('harness', 'app') },
];

// What a simulator runs may not see the outside world except through the ports of libs/foundation/platform.
const simulated = [`libs/{${layers.join()},harness}/**/src/**/*.ts`];
const core = ['libs/core/**/src/**/*.ts'];

const ambientGlobals = [
  'Date',
  'performance',
  'process',
  'setTimeout',
  'setInterval',
  'setImmediate',
  'clearTimeout',
  'clearInterval',
  'queueMicrotask',
  'fetch',
  'crypto',
  'WeakRef',
  'FinalizationRegistry',
  'console',
];
const ambientModules = [
  'fs',
  'fs/promises',
  'net',
  'http',
  'http2',
  'https',
  'tls',
  'dns',
  'os',
  'timers',
  'timers/promises',
  'worker_threads',
  'child_process',
  'perf_hooks',
  'crypto',
  'zlib',
  'process',
  'async_hooks',
];
const noAsync = [
  { selector: ':function[async=true]', message: 'Core libs are synchronous.' },
  { selector: 'AwaitExpression', message: 'Core libs are synchronous.' },
  { selector: 'Identifier[name="Promise"]', message: 'Core libs are synchronous.' },
];
// Both idioms only save lines, and hide what is declared from the reader and from the compiler's excess property check.
const noPacking = [
  {
    selector: 'SpreadElement > ObjectExpression, SpreadElement > TSAsExpression > ObjectExpression',
    message: 'Write the properties in place.',
  },
  {
    selector: 'VariableDeclarator[id.type="ArrayPattern"] > ArrayExpression:not(:has(> SpreadElement))',
    message: 'Declare each variable on its own.',
  },
];
const houseSyntax = [
  ...noPacking,
  { selector: 'ExportAllDeclaration', message: 'Name what is exported.' },
  { selector: 'ExportDefaultDeclaration', message: 'Named exports only.' },
  { selector: 'TSEnumDeclaration', message: 'Use a string union.' },
  {
    selector:
      'NewExpression[callee.name="Promise"] > ArrowFunctionExpression > CallExpression[callee.property.type="Identifier"][callee.property.name="after"][arguments.1.type="Identifier"]',
    message: 'Use `sleep` of @milena/platform.',
  },
  {
    selector: 'CallExpression[callee.object.name="jest"][callee.property.name=/^(mock|doMock|spyOn)$/]',
    message: 'Use a fake of the port.',
  },
];
const noMathRandom = {
  selector: 'MemberExpression[object.name="Math"][property.name="random"]',
  message: 'Use the Random port.',
};

// The rules of `eslint:recommended`, read from ESLint itself because @eslint/js is not a dependency.
const recommendedCoreRules = Object.fromEntries(
  [...builtinRules].filter(([, rule]) => rule.meta.docs.recommended).map(([name]) => [name, 'error']),
);

/** The rules for the product and the tools alike. */
const houseRules = {
  '@typescript-eslint/no-explicit-any': 'error',
  '@typescript-eslint/no-non-null-assertion': 'error',
  '@typescript-eslint/no-floating-promises': 'error',
  '@typescript-eslint/no-misused-promises': 'error',
  '@typescript-eslint/switch-exhaustiveness-check': ['error', { considerDefaultExhaustiveForUnions: true }],
  '@typescript-eslint/no-unused-vars': ['error', { argsIgnorePattern: '^_', varsIgnorePattern: '^_' }],
  '@typescript-eslint/consistent-type-imports': ['error', { fixStyle: 'inline-type-imports' }],
  'no-restricted-syntax': ['error', ...houseSyntax],
  eqeqeq: 'error',
  'max-lines-per-function': ['error', { max: 70, skipBlankLines: true, skipComments: true }],
};

export default tseslint.config(
  {
    ignores: [
      'apps/milena-kafka/published/**',
      '**/dist/**',
      '.nx/**',
      '.runtime/**',
      '.milena/**',
      'libs/format/proto/src/gen/**',
      'libs/format/proto/src/descriptor-set.js',
      '**/node_modules/**',
    ],
  },
  { linterOptions: { reportUnusedDisableDirectives: 'error' } },
  {
    files: ['{libs,apps}/**/*.{ts,tsx}'],
    extends: [...tseslint.configs.recommended, prettier],
    plugins: {
      '@nx': nx,
      house: {
        rules: {
          'unchecked-result': uncheckedResult,
          'required-callbacks': requiredCallbacks,
          'unused-generator': unusedGenerator,
        },
      },
    },
    languageOptions: { parserOptions: { projectService: true, tsconfigRootDir: import.meta.dirname } },
    rules: {
      '@nx/enforce-module-boundaries': [
        'error',
        {
          enforceBuildableLibDependency: false,
          allow: [],
          // `milena dev` loads these on demand. `milena server`, whose module is itself loaded on demand, imports them.
          checkDynamicDependenciesExceptions: [
            '@milena/gateway-process',
            '@milena/schema-registry-process',
            '@milena/zookeeper-process',
          ],
          depConstraints,
        },
      ],
      ...houseRules,
      'house/unchecked-result': 'error',
      'house/required-callbacks': 'error',
      'house/unused-generator': 'error',
    },
  },
  {
    files: simulated,
    rules: {
      'no-restricted-globals': [
        'error',
        ...ambientGlobals.map((name) => ({ name, message: 'Use a port of @milena/platform.' })),
      ],
      'no-restricted-imports': [
        'error',
        {
          paths: ambientModules.flatMap((name) =>
            [name, `node:${name}`].map((each) => ({ name: each, message: 'Use a port of @milena/platform.' })),
          ),
        },
      ],
      'no-restricted-syntax': ['error', ...houseSyntax, noMathRandom],
    },
  },
  { files: core, rules: { 'no-restricted-syntax': ['error', ...houseSyntax, noMathRandom, ...noAsync] } },
  {
    // The console shows untrusted text, and knows the cluster only through the public admin API.
    files: ['apps/console/src/**/*.{ts,tsx}'],
    rules: {
      'no-restricted-syntax': [
        'error',
        ...houseSyntax,
        {
          selector:
            ':matches(Identifier, JSXIdentifier)[name=/^(dangerouslySetInnerHTML|innerHTML|insertAdjacentHTML)$/]',
          message: 'Render text, never HTML.',
        },
      ],
      'no-restricted-imports': [
        'error',
        {
          patterns: [
            {
              regex: '^(node:|@milena/(?!proto/admin/|model/(quantity|group-lag|json-tokens|text|untrusted-text)$))',
              message: 'Use the public admin API only.',
            },
          ],
        },
      ],
    },
  },
  {
    files: ['**/*.spec.ts', '**/test/**/*.ts', 'libs/harness/simulation/**/*.ts'],
    rules: { '@typescript-eslint/no-non-null-assertion': 'off' },
  },
  {
    // The values that a fixture is set up with also appear in the expectations of the spec.
    files: ['**/*.spec.ts', '**/test/**/*.ts', '**/testing/**/*.ts'],
    rules: { 'house/unchecked-result': 'off' },
  },
  {
    // The hooks of fakes and of the simulation are set by the few scenarios that need them. The compiler rejects an
    // unknown prop of a React component.
    files: [
      '**/*.spec.ts',
      '**/{test,testing}/**/*.ts',
      'libs/foundation/platform/src/memory/**',
      'libs/harness/**',
      '**/*.tsx',
    ],
    rules: { 'house/required-callbacks': 'off' },
  },
  {
    // Specs read transcripts and golden files from testdata, and may print; a describe block is not a function to read.
    files: ['**/*.spec.ts', '**/test/**/*.ts'],
    rules: {
      'no-restricted-imports': 'off',
      'no-restricted-globals': ['error', 'setTimeout', 'setInterval'],
      'no-restricted-syntax': ['error', ...houseSyntax],
      'max-lines-per-function': 'off',
    },
  },
  {
    files: ['tools/**/*.{ts,mjs,cjs}'],
    extends: [{ rules: recommendedCoreRules }, ...tseslint.configs.recommended, prettier],
    languageOptions: { parserOptions: { project: 'tools/tsconfig.json', tsconfigRootDir: import.meta.dirname } },
    rules: {
      ...houseRules,
      // The compiler reports undefined names, and knows the globals of Node.js and Jest.
      'no-undef': 'off',
      '@typescript-eslint/no-unused-vars': [
        'error',
        { argsIgnorePattern: '^_', varsIgnorePattern: '^_', ignoreRestSiblings: true },
      ],
      'prefer-const': ['error', { destructuring: 'all' }],
      // What the tools parse is `any`. It must get a type before it is used.
      '@typescript-eslint/no-unsafe-member-access': 'error',
      '@typescript-eslint/no-unsafe-call': 'error',
      // Node only erases types: it would load a module of which only types are imported, and cannot run the others.
      '@typescript-eslint/no-import-type-side-effects': 'error',
      '@typescript-eslint/parameter-properties': 'error',
    },
  },
  {
    // These are tests, like the specs and the simulation above.
    files: ['tools/{bench,conformance,endurance,mutate,sim}/**', 'tools/**/*.spec.ts'],
    rules: { '@typescript-eslint/no-non-null-assertion': 'off' },
  },
  {
    files: ['tools/conformance/!(harness|runner)/*', 'tools/conformance/**/{areas,scenarios}/*', 'tools/**/*.spec.ts'],
    rules: { 'max-lines-per-function': 'off' },
  },
  {
    // A user's JavaScript project.
    files: ['tools/conformance/harness/package/project/*.{ts,mjs}'],
    languageOptions: { parserOptions: { project: 'tools/conformance/harness/package/tsconfig.project.json' } },
    rules: {
      '@typescript-eslint/no-floating-promises': [
        'error',
        // The test runner awaits these.
        { allowForKnownSafeCalls: [{ from: 'package', package: 'node:test', name: ['test', 'describe', 'suite'] }] },
      ],
      '@typescript-eslint/no-unsafe-member-access': 'off',
      '@typescript-eslint/no-unsafe-call': 'off',
      'max-lines-per-function': 'off',
    },
  },
  { files: ['tools/**/*.cjs'], rules: { '@typescript-eslint/no-require-imports': 'off' } },
);
