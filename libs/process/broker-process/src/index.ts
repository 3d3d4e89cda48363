export { identifyBroker } from './identify-broker';
export { createBrokerProcess } from './broker-process';
