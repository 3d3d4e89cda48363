import { fuzzFraming } from '@milena/platform/testing';
import { BadPacketLength, PacketAssembler } from '@milena/packet-sockets';

const BYTES_MAX = 1_000;

it('corrupt input is either split into packets or rejected', () =>
  fuzzFraming({
    isAllowed: (length) => length <= BYTES_MAX,
    open(onPacket, onRejected) {
      const assembler = new PacketAssembler(BYTES_MAX);
      return (chunk) => {
        try {
          assembler.push(chunk, (packet) => (onPacket(packet), true));
        } catch (error) {
          if (!(error instanceof BadPacketLength)) throw error;
          onRejected();
        }
      };
    },
  }));
