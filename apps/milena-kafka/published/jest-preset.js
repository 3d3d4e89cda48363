module.exports = { globalSetup: require.resolve('./global-setup.mjs') };
