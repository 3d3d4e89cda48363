export type { ListenerLimits } from './listener-limits';
export { BadPacketLength, PacketAssembler } from './packet-assembler';
export { SocketOutput } from './socket-output';
export { ZookeeperListener } from './zookeeper-listener';
export type { ClientSocket, PacketHandler } from './zookeeper-handler';
