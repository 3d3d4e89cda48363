export { BadPacketLength, PacketAssembler } from './packet-assembler';
export { createPacketConnector } from './packet-connector';
export { maySendFromFile, PROBE_BYTES, sendFromFile, takesFileRanges } from './send-from-file';
export { SocketOutput } from './socket-output';
