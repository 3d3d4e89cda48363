export default { test: { globalSetup: 'milena-kafka/global-setup', testTimeout: 30_000, hookTimeout: 30_000 } };
