export type { ClientChannel, ClientConnection } from './client-channel';
export { streamingZnodeWrites } from './writes/write-stream-channel';
export { createZookeeperServer, type ZookeeperServer, type ZookeeperServerOptions } from './zookeeper-server';
export type { Sha1, ZookeeperSettings } from './zookeeper-settings';
