import type { TransactionCoordinators } from '@milena/transaction-coordinator';

/** Transaction coordinators of which a spec scripts what it needs; anything else that is asked fails the spec. */
export function fakeTransactions(scripted: Partial<TransactionCoordinators> = {}): TransactionCoordinators {
  const unscripted = (name: string) => (): never => {
    throw new Error(`the spec has no answer for transactions.${name}`);
  };
  return {
    locate: unscripted('locate'),
    initProducerId: unscripted('initProducerId'),
    addPartitions: unscripted('addPartitions'),
    endTransaction: unscripted('endTransaction'),
    describe: unscripted('describe'),
    list: unscripted('list'),
    admit: unscripted('admit'),
    writeEnds: unscripted('writeEnds'),
    ...scripted,
  };
}
