export type { ClientChannel } from './client-channel';
export { createZookeeperServer, type ZookeeperServer, type ZookeeperServerOptions } from './zookeeper-server';
export type { ZookeeperSettings } from './zookeeper-settings';
