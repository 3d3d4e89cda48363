import type { Clock } from '@milena/platform';
import type { RemoteLogReader } from '@milena/remote-log';
import type { RemoteLogStatus } from '@milena/remote-log-manager';
import type { BrokerReplicas } from '@milena/replica-manager';
import { TieringReports } from './tiering-reports';

interface TieringParts {
  readonly clock: Clock;
  readonly status: RemoteLogStatus;
  readonly reader: Pick<RemoteLogReader, 'errors'>;
  readonly hosted: Pick<BrokerReplicas['hosted'], 'all' | 'find'>;
}

/** Creates the reports from the components of a broker that use the object store. */
export function createTieringReports({ clock, status, reader, hosted }: TieringParts): TieringReports {
  return new TieringReports({
    clock,
    status,
    failedReads: () =>
      Array.from(reader.errors(), ({ topicPartition, kind, message }) => ({
        topicPartition,
        message,
        isCorrupt: kind === 'corrupt' || kind === 'not-found',
      })),
    waitingReplicas: () =>
      [...hosted.all()].flatMap(({ topicPartition, tiering, role }) => {
        const message = tiering.recoveryStatus?.lastError;
        return message === undefined ? [] : [{ topicPartition, message, isLeader: role === 'restarting' }];
      }),
    localRetention(topicPartition) {
      const lookup = hosted.find(topicPartition, undefined);
      return (lookup.found ? lookup.partition.settings.tiering?.localRetention : undefined) ?? {};
    },
  });
}
