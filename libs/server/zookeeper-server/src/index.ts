export type { ClientChannel } from './client-channel';
export { streamingZnodeWrites } from './writes/write-stream-channel';
export { ZookeeperServer, type ZookeeperServerOptions } from './zookeeper-server';
export type { ZookeeperSettings } from './zookeeper-settings';
