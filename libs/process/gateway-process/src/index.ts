export { GatewayProcess } from './gateway-process';
