export type { ClientChannel } from './client-channel';
export { ZookeeperServer, type ZookeeperServerOptions } from './zookeeper-server';
export type { ZookeeperSettings } from './zookeeper-settings';
