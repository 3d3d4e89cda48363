export { ZookeeperProcess } from './zookeeper-process';
