// UnregisterBroker is for a broker that has stopped, so broker 4 is stopped for it and started again afterwards.
export const before = {
  async UnregisterBroker({ cluster }) {
    cluster.signal('broker', 4, 'SIGTERM');
    await cluster.exited('broker', 4, 60_000);
  },
};

export const after = {
  async UnregisterBroker({ cluster }) {
    cluster.restart('broker', 4);
    await cluster.isReady('broker', 4, 90_000);
  },
};
