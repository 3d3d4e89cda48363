export { createGatewayProcess, type GatewayProcess } from './gateway-process';
