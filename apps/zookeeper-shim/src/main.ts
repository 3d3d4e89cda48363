import { runServiceProcess } from '@milena/service-process';
import { ZookeeperProcess } from '@milena/zookeeper-process';

runServiceProcess({
  role: 'zookeeper',
  create: (parts) => new ZookeeperProcess(parts),
  identify: undefined,
  argv: process.argv,
  environment: process.env,
});
