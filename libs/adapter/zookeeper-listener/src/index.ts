export type { ListenerLimits } from './listener-limits';
export { BadPacketLength, PacketAssembler } from './packet-assembler';
export { SocketOutput } from './socket-output';
export { createZookeeperListener, type ZookeeperListener, type ZookeeperListenerOptions } from './zookeeper-listener';
export type { ClientSocket, PacketHandler, ZookeeperHandler } from './zookeeper-handler';
