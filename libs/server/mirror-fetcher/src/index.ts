export { MirrorFetchers } from './mirror-fetchers';
export type { SourceAccess } from './source-access';
export type { SourceClients } from './source-clients';
