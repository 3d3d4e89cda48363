export {
  bodyOf,
  connectPacket,
  errorName,
  readChildren,
  parseConnectResponse,
  readData,
  readPath,
  readServerPacket,
  requestPacket,
  type ParsedConnectResponse,
  type ServerPacket,
  type WriteBody,
} from './client-codec';
export { readStat } from '../client/reply-reader';
export { LogWriter } from './log-writer';
