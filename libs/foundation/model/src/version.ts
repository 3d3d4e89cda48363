/** The release version of this build. `tools/tidy` checks that it equals `version` in the root package.json. */
export const MILENA_VERSION = '0.3.0';
