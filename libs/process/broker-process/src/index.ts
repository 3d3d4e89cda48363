export { identifyBroker } from './identify-broker';
export { createBrokerProcess, type BrokerProcess } from './broker-process';
