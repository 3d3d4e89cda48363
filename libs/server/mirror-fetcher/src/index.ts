export { MirrorFetchers } from './mirror-fetchers';
export type { SourceAccess } from './source-access';
export { SourceClients } from './source-clients';
