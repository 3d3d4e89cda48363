import type { TransactionCoordinators } from '@milena/transaction-coordinator';

/** A fake transaction coordinator. Methods that the spec has not scripted throw. */
export function fakeTransactions(scripted: Partial<TransactionCoordinators> = {}): TransactionCoordinators {
  const unscripted = (name: string) => (): never => {
    throw new Error(`the spec has no response for transactions.${name}`);
  };
  const methods: Partial<TransactionCoordinators> = {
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
  return methods as TransactionCoordinators;
}
