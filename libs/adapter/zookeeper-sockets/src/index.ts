export type { ListenerLimits } from './listener-limits';
export { ZookeeperListener } from './zookeeper-listener';
export type { ClientSocket, PacketHandler } from './zookeeper-handler';
