export { BadPacketLength, PacketAssembler } from './packet-assembler';
export { createPacketConnector } from './packet-connector';
export { SocketOutput } from './socket-output';
